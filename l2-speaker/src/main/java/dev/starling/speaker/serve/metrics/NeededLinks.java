package dev.starling.speaker.serve.metrics;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.status.node.NodeStatus.Ip;
import dev.starling.status.node.NodeStatus.Link;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the links that the services need on this node from spare ports. */
final class NeededLinks {
  private final List<Link> links;
  private final Map<String, List<Subnet>> subnets;
  private final Set<String> usable;
  private final Set<String> needed = new HashSet<>();

  /** {@code subnets} are those in which the node has an address, by link. */
  NeededLinks(List<Link> links, Map<String, List<Subnet>> subnets) {
    this.links = links;
    this.subnets = subnets;
    usable = links.stream().filter(Link::usable).map(Link::name).collect(Collectors.toSet());
  }

  /** Adds the links that {@code ip} needs. */
  void add(Ip ip) {
    boolean anyLink = ip.links().contains(ServicePlan.ANY_LINK);
    boolean served = anyLink ? !usable.isEmpty() : ip.links().stream().anyMatch(usable::contains);
    for (Link link : links) {
      if (link.usable() || needed.contains(link.name())) {
        continue;
      }
      // One list of names may cover nodes with different cards, so an absent link is no fault.
      boolean named = ip.links().contains(link.name()) && (link.present() || !served);
      if (named || (anyLink && (!served || isInSubnet(ip, link)))) {
        needed.add(link.name());
      }
    }
  }

  /** Whether an unusable link is needed by one of the added IPs. */
  boolean contains(String link) {
    return needed.contains(link);
  }

  private boolean isInSubnet(Ip ip, Link link) {
    return subnets.getOrDefault(link.name(), List.of()).stream()
        .anyMatch(subnet -> subnet.contains(ServiceIp.of(ip.ip())));
  }
}
