package dev.starling.core.health.linkcheck;

import dev.starling.core.ServicePlan;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;

/**
 * Decides whether only the witness on the link of the heartbeats may break a tie. When that port
 * dies, both hosts of a pair still reach a witness on another link. Most services bear that, and
 * gain from a second witness. A primary would stay while its peer is promoted. A gateway would keep
 * its IPs on the other card, and these would keep the peer from the whole service.
 */
final class BindLinkWitness {
  private BindLinkWitness() {}

  static boolean decides(
      String node, List<ServicePlan> services, LinkPolicy policy, Collection<ServiceLink> links) {
    ServiceLink bound =
        links.stream().filter(ServiceLink::isWitnessedBindLink).findFirst().orElse(null);
    if (bound == null) {
      return false;
    }
    Set<SortedSet<String>> cards = new HashSet<>(policy.ipLinks().values());
    return (cards.size() > 1 && cards.stream().anyMatch(bound::serves))
        || services.stream()
            .filter(it -> policy.withOnClaim().contains(it.name()))
            .anyMatch(it -> it.isRouted() || isHiddenWith(bound, it, node, links));
  }

  /** Whether a dead {@code bound} also takes the service from its clients. */
  private static boolean isHiddenWith(
      ServiceLink bound, ServicePlan service, String node, Collection<ServiceLink> links) {
    SortedSet<String> names = service.linksOf(node);
    return bound.serves(names)
        && service.ips().stream()
            .anyMatch(ip -> bound.addressing.isHomeOf(ip) || !hasHome(ip, names, links));
  }

  private static boolean hasHome(
      ServiceIp ip, SortedSet<String> names, Collection<ServiceLink> links) {
    return links.stream().anyMatch(it -> it.serves(names) && it.addressing.isHomeOf(ip));
  }
}
