package dev.starling.netfilter;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The neighbours that share some flows. Two equal objects must have the same gateways. */
public interface Buckets {
  /** Returns the name of the link on which the flows arrive and leave. */
  String link();

  /** Whether the hash leaves out the client's port. */
  boolean byClient();

  /** Returns the neighbour of each bucket, at most 1,024; null where this host keeps the flow. */
  List<@Nullable ServiceIp> gateways();

  /**
   * The flows to an IP.
   *
   * @param port 0 for all TCP and UDP ports
   */
  record Flows(ServiceIp ip, boolean udp, int port) {}
}
