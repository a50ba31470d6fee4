package dev.starling.ipam.model;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.Set;

/**
 * What the allocator knows of the nodes' network.
 *
 * @param reserved the addresses of nodes and gateways, and those that a subnet reserves
 * @param subnets of the allocator's own node
 */
public record NodeNetwork(Set<ServiceIp> reserved, Set<Subnet> subnets) {
  public static final NodeNetwork UNKNOWN = new NodeNetwork(Set.of(), Set.of());

  /** Whether clients reach one of {@code ips} without a route of its own. */
  public boolean isOnLink(List<ServiceIp> ips) {
    return ips.stream().anyMatch(ip -> subnets.stream().anyMatch(it -> it.contains(ip)));
  }
}
