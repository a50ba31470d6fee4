package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hides the IPs with {@code address: link} among the addresses of a card. As the host's own they
 * would be the source of probes, and their release would count as a lost subnet.
 */
final class CardLeases {
  private Set<ServiceIp> planned = Set.of();

  /** By link. An address outlasts the plan that had it. */
  private final Map<String, Set<ServiceIp>> present = new HashMap<>();

  void plan(Set<ServiceIp> ips) {
    planned = ips;
  }

  void forget(String link) {
    present.remove(link);
  }

  LinkInfo hide(LinkInfo link) {
    Set<ServiceIp> before = present.getOrDefault(link.name(), Set.of());
    Set<ServiceIp> hidden = new HashSet<>();
    List<LinkInfo.Assigned> own = new ArrayList<>();
    for (LinkInfo.Assigned each : link.assigned()) {
      var ip = new ServiceIp(each.address());
      // Such an address only keeps the routes of a standby, and no neighbour can reply to it.
      boolean placeholder =
          !planned.isEmpty() && each.prefixLength() == 32 && each.address().isLinkLocalAddress();
      if (placeholder || planned.contains(ip) || before.contains(ip)) {
        hidden.add(ip);
      } else {
        own.add(each);
      }
    }
    present.put(link.name(), hidden);
    return new LinkInfo(
        link.name(),
        link.present(),
        link.index(),
        link.up(),
        link.carrier(),
        link.carrierChanges(),
        link.mac(),
        link.noArp(),
        link.portOf(),
        link.mtu(),
        own);
  }
}
