package dev.starling.speaker.connections.kernel;

import dev.starling.core.connections.requests.Hop;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Detour;
import dev.starling.netfilter.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the core's forwarding rules into the detours of the kernel's table. */
public final class Detours {
  private Detours() {}

  /** Returns the detours of the rules whose links are among the {@code cards}. */
  public static List<Detour> of(Map<Hop, Set<ServiceIp>> rules, Map<String, ClientLink> cards) {
    List<Detour> detours = new ArrayList<>();
    for (var rule : rules.entrySet()) {
      Hop hop = rule.getKey();
      List<Detour.Gateway> gateways = new ArrayList<>();
      if (hop.next() != null) {
        gateways.add(new Detour.Gateway(Hop.TTL_BASE, hop.next()));
      }
      if (hop.tail() != null) {
        gateways.add(new Detour.Gateway(Hop.TTL_BASE - 1, hop.tail()));
      }
      if (hop.onward() != null) {
        gateways.add(new Detour.Gateway(1, Hop.TTL_BASE - 1, hop.onward()));
      }
      ClientLink card = cards.get(hop.link());
      if (card == null) {
        continue;
      }
      // A rule without gateways may have IPs of both families.
      var byFamily =
          rule.getValue().stream().collect(Collectors.groupingBy(Family::of, Collectors.toSet()));
      for (Set<ServiceIp> ips : byFamily.values()) {
        int ttl = Hop.TTL_BASE + hop.size();
        // This host's own clients take an IP's first detour, and reach the IP on its subnet.
        boolean onLink =
            card.addresses().stream().anyMatch(it -> ips.stream().anyMatch(it.subnet()::contains));
        detours.add(
            onLink ? 0 : detours.size(),
            new Detour(hop.link(), ips, hop.ttlMax(), ttl, gateways, hop.drops()));
      }
    }
    return detours;
  }
}
