package dev.starling.core.announce.l2;

import dev.starling.core.LinkState;
import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The service IPs whose subnet this node does not reach, while another of its links works. Without
 * a quorum, its replies on that link would keep a peer from the IPs.
 */
final class StrandedIps {
  private Set<Subnet> subnets = Set.of();
  private List<ServicePlan> services = List.of();
  private SortedSet<ServiceIp> ips = Collections.emptySortedSet();

  /**
   * Returns the IPs, as the same object while they are unchanged.
   *
   * @param lost the subnets of the links that are down
   * @param silent the links that are up, and on which neither a witness nor a peer answers
   */
  @SuppressWarnings("ReferenceEquality") // A plan may have thousands of services.
  SortedSet<ServiceIp> of(
      List<ServicePlan> planned,
      Collection<LinkState> links,
      Set<Subnet> lost,
      Set<String> silent) {
    Set<Subnet> next =
        lost.isEmpty() && silent.isEmpty() ? Set.of() : unreached(links, lost, silent);
    if (planned != services || !next.equals(subnets)) {
      services = planned;
      subnets = next;
      ips =
          next.isEmpty()
              ? Collections.emptySortedSet()
              : planned.stream()
                  .flatMap(service -> service.ips().stream())
                  .filter(ip -> next.stream().anyMatch(subnet -> subnet.contains(ip)))
                  .collect(Collectors.toCollection(TreeSet::new));
    }
    return ips;
  }

  private static Set<Subnet> unreached(
      Collection<LinkState> links, Set<Subnet> lost, Set<String> silent) {
    List<LinkState> working =
        links.stream().filter(it -> it.usable() && !silent.contains(it.name())).toList();
    if (working.isEmpty()) {
      return Set.of();
    }
    Set<Subnet> subnets = new TreeSet<>(lost);
    links.stream()
        .filter(it -> silent.contains(it.name()))
        .forEach(it -> subnets.addAll(it.subnets()));
    working.forEach(it -> it.subnets().forEach(subnets::remove));
    return subnets;
  }
}
