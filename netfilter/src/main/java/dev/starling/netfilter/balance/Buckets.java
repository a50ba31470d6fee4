package dev.starling.netfilter.balance;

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

  /** Whether this host takes new flows. */
  boolean serves();

  /** Returns how the host of a session is found; null if this host asks no other. */
  @Nullable Search search();

  /**
   * A ring of the hosts that take new flows.
   *
   * @param open whether each unknown session is searched for, and not only those that were found
   *     elsewhere before
   */
  record Search(ServiceIp next, int hops, boolean open) {}
}
