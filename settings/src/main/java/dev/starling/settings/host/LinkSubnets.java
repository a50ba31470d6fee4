package dev.starling.settings.host;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The subnets of a host, by the name of their link. */
public record LinkSubnets(SortedMap<String, List<Subnet>> byLink) {
  /** Returns the links that have a subnet with the IP. */
  public List<String> homesOf(ServiceIp ip) {
    return byLink.entrySet().stream()
        .filter(link -> link.getValue().stream().anyMatch(subnet -> subnet.contains(ip)))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns the link on which clients ask for the IP, if the speaker answers only on others. An IP
   * in no subnet may be routed to the segment, and is no mistake.
   */
  public Optional<String> unusedHome(ServiceIp ip, Collection<String> used) {
    List<String> homes = homesOf(ip);
    return Collections.disjoint(homes, used) ? homes.stream().findFirst() : Optional.empty();
  }
}
