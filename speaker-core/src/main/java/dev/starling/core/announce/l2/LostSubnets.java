package dev.starling.core.announce.l2;

import dev.starling.core.LinkState;
import dev.starling.core.PeerMessage;
import dev.starling.core.ServicePlan;
import dev.starling.election.Subnet;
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
  /** Each lost subnet, with the name of the link that had it. */
  private final SortedMap<Subnet, String> failed = new TreeMap<>();

  private SortedSet<Subnet> current = Collections.emptySortedSet();

  /** Records the subnets that a link had before it failed. */
  void failed(LinkState before) {
    before.subnets().forEach(subnet -> failed.put(subnet, before.name()));
  }

  /** Recomputes the lost subnets after a change of the links or of the services. */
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
          .removeIf(lost -> lost.getValue().equals(link.name()) && isRestored(link, lost.getKey()));
    }
    failed.keySet().removeIf(lost -> !isNeeded(lost, reached, services));
    SortedSet<Subnet> next = new TreeSet<>(failed.keySet());
    if (lacksIpv6(reached) && isNeeded(Subnet.ALL_IPV6, reached, services)) {
      next.add(Subnet.ALL_IPV6);
    }
    while (next.size() > PeerMessage.SUBNETS_MAX) {
      failed.remove(next.removeLast());
    }
    current = next;
  }

  /** Returns the subnets for the description: the lowest {@link PeerMessage#SUBNETS_MAX}. */
  SortedSet<Subnet> current() {
    return current;
  }

  /*
   * Whether the link works and has a routable address in the lost subnet's IP family. The families
   * are judged apart, because IPv4 and IPv6 get their addresses at different times.
   */
  private static boolean isRestored(LinkState link, Subnet lost) {
    return link.usable()
        && link.subnets().stream()
            .map(Subnet::first)
            .anyMatch(
                own ->
                    own.isIpv6() == lost.first().isIpv6() && !own.address().isLinkLocalAddress());
  }

  /* Whether no working link has IPv6. Such a link would have at least a link-local address. */
  private static boolean lacksIpv6(SortedSet<Subnet> reached) {
    return !reached.isEmpty() && !reached.last().first().isIpv6();
  }

  /*
   * Whether a service IP is in the lost subnet, and in no reachable subnet with an equal or longer
   * prefix.
   */
  private static boolean isNeeded(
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

  /* A /32 or /128 is no segment: hosts and service proxies add service IPs in that form. */
  private static boolean isSegment(Subnet subnet) {
    return subnet.length() < (subnet.first().isIpv6() ? 128 : 32);
  }
}
