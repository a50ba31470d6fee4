package dev.starling.speaker.core.l2;

import dev.starling.election.Subnet;
import dev.starling.speaker.core.LinkState;
import dev.starling.speaker.core.PeerMessage;
import dev.starling.speaker.core.ServicePlan;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The subnets with service IPs that this node is cut off from: it has or had an address in them on
 * a failed link, and has none on a working one. They are remembered, because a link may lose its
 * addresses with its carrier, or disappear.
 */
final class LostSubnets {
  /** With the name of the link that had it. */
  private final SortedMap<Subnet, String> failed = new TreeMap<>();

  private SortedSet<Subnet> told = Collections.emptySortedSet();

  /** The link that was as {@code before} is of no use any more. */
  void failed(LinkState before) {
    before.subnets().forEach(subnet -> failed.put(subnet, before.name()));
  }

  /** Looks anew, after a change of the links or of the services. */
  void update(Collection<LinkState> links, List<ServicePlan> services) {
    SortedSet<Subnet> reached = new TreeSet<>();
    for (LinkState link : links) {
      if (link.usable()) {
        reached.addAll(link.subnets());
      } else {
        failed(link);
      }
    }
    for (LinkState link : links) {
      failed
          .entrySet()
          .removeIf(lost -> lost.getValue().equals(link.name()) && isBack(link, lost.getKey()));
    }
    failed.keySet().removeIf(lost -> !isMissed(lost, reached, services));
    SortedSet<Subnet> next = new TreeSet<>(failed.keySet());
    if (lacksIpv6(reached) && isMissed(Subnet.ALL_IPV6, reached, services)) {
      next.add(Subnet.ALL_IPV6);
    }
    while (next.size() > PeerMessage.SUBNETS_MAX) {
      failed.remove(next.removeLast());
    }
    told = next;
  }

  /** What the others are told: the lowest {@link PeerMessage#SUBNETS_MAX} of them. */
  SortedSet<Subnet> current() {
    return told;
  }

  /* Maybe with another address; but each family has its own way to one, and its own time. */
  private static boolean isBack(LinkState link, Subnet lost) {
    return link.usable()
        && link.subnets().stream()
            .map(Subnet::first)
            .anyMatch(
                own ->
                    own.isIpv6() == lost.first().isIpv6() && !own.address().isLinkLocalAddress());
  }

  /* A card with IPv6 has a link-local address at least. */
  private static boolean lacksIpv6(SortedSet<Subnet> reached) {
    return !reached.isEmpty() && !reached.last().first().isIpv6();
  }

  /* Whether it has a service IP of which it is the longest prefix, as in routing. */
  private static boolean isMissed(
      Subnet lost, SortedSet<Subnet> reached, List<ServicePlan> services) {
    if (!isSegment(lost)) {
      return false;
    }
    List<Subnet> rivals =
        reached.stream().filter(each -> isSegment(each) && each.length() >= lost.length()).toList();
    return services.stream()
        .flatMap(service -> service.ips().stream())
        .anyMatch(ip -> lost.contains(ip) && rivals.stream().noneMatch(r -> r.contains(ip)));
  }

  /* A single address says nothing of a segment: hosts and service proxies keep service IPs so. */
  private static boolean isSegment(Subnet subnet) {
    return subnet.length() < (subnet.first().isIpv6() ? 128 : 32);
  }
}
