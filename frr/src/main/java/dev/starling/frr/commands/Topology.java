package dev.starling.frr.commands;

import dev.starling.election.ServiceIp;
import java.util.List;

/** This node's addresses and routes, which FRR does not know without zebra. */
public interface Topology extends BfdDiffer.Sources {
  /** Whether the node has a route to the peer, and only through a gateway. */
  boolean isBehindGateway(ServiceIp peer);

  /** Returns the IPv4 addresses on the link that has {@code local}. */
  List<ServiceIp> ipv4Beside(ServiceIp local);
}
