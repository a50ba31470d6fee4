package dev.starling.core.health.linkcheck;

import dev.starling.core.PeerMessage;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The service IPs that this node should own only if no other node can.
 *
 * @param subnets prefixes that cover those IPs and no other IP that this node may own. They are
 *     part of the node's {@code Impairments}
 * @param unanswerable those of the IPs for which the host has no address or route to reply by
 * @param addressless the links that lack an address for one of these, with the subnets
 * @param deadLinks the links that have a carrier and do not reach their segment
 * @param misrouted the first fault of each kind in the routing of replies
 * @param offSegment those of the IPs whose subnet a peer is in, and this node is not
 */
public record Demotion(
    SortedSet<Subnet> subnets,
    SortedSet<ServiceIp> unanswerable,
    SortedMap<String, SortedSet<Subnet>> addressless,
    SortedSet<String> deadLinks,
    List<Problem> misrouted,
    SortedSet<ServiceIp> offSegment) {
  /** Demotes for no IP. */
  public static final Demotion NONE =
      new Demotion(
          Collections.emptySortedSet(),
          Collections.emptySortedSet(),
          Collections.emptySortedMap(),
          Collections.emptySortedSet(),
          List.of(),
          Collections.emptySortedSet());

  /**
   * Finds the IPs all of whose links fail. If some of a service's links are in the subnet of an IP,
   * only those count, because the clients are there.
   *
   * @param silent the links that are dead or not yet proven
   * @param foreign the subnets that only peers have
   */
  static Demotion of(
      String node,
      SortedMap<ServiceIp, IpRanking> rankings,
      Collection<ServiceLink> links,
      Set<String> silent,
      SortedSet<String> deadLinks,
      ReplyCheck replies,
      Collection<Subnet> foreign) {
    SortedSet<ServiceIp> offSegment = new TreeSet<>();
    SortedMap<String, Problem> misrouted = new TreeMap<>();
    PrefixCover cover = new PrefixCover(PeerMessage.SUBNETS_MAX);
    SortedSet<ServiceIp> unanswerable = new TreeSet<>();
    SortedMap<String, SortedSet<Subnet>> addressless = new TreeMap<>();
    IdentityHashMap<SortedSet<String>, List<ServiceLink>> byNames = new IdentityHashMap<>();
    for (IpRanking ranking : rankings.values()) {
      ServiceIp ip = ranking.ip();
      List<ServiceLink> serving =
          byNames.computeIfAbsent(
              ranking.service().linksOf(node),
              names -> links.stream().filter(link -> link.serves(names)).toList());
      if (serving.isEmpty()) {
        continue;
      }
      List<ServiceLink> used = usedFor(ip, serving);
      boolean mute = used.stream().allMatch(link -> lacksAddress(link, ip, links));
      if (mute) {
        unanswerable.add(ip);
        used.forEach(
            link ->
                addressless
                    .computeIfAbsent(link.name, _ -> new TreeSet<>())
                    .addAll(link.addressing.missingFor(ip)));
      }
      Problem fault = replies.fault(used, ranking);
      if (fault != null) {
        unanswerable.add(ip);
        misrouted.putIfAbsent(fault.cause(), fault);
      }
      boolean elsewhere = !mute && isElsewhere(ip, used, foreign);
      if (elsewhere) {
        offSegment.add(ip);
      }
      cover.add(
          ip,
          fault != null
              || elsewhere
              || used.stream()
                  .allMatch(
                      link ->
                          silent.contains(link.name)
                              || replies.waits(link.name, ip)
                              || lacksAddress(link, ip, links)));
    }
    return new Demotion(
        cover.prefixes(),
        unanswerable,
        addressless,
        deadLinks,
        List.copyOf(misrouted.values()),
        offSegment);
  }

  Demotion withSubnets(SortedSet<Subnet> others) {
    return new Demotion(others, unanswerable, addressless, deadLinks, misrouted, offSegment);
  }

  private static boolean isElsewhere(
      ServiceIp ip, List<ServiceLink> used, Collection<Subnet> foreign) {
    return ReplyAddressCheck.contains(foreign, ip)
        && used.stream().noneMatch(link -> link.isBare() || link.addressing.isHomeOf(ip));
  }

  private static List<ServiceLink> usedFor(ServiceIp ip, List<ServiceLink> ofService) {
    List<ServiceLink> own = ofService.stream().filter(link -> link.isCardOf(ip)).toList();
    List<ServiceLink> serving = own.isEmpty() ? ofService : own;
    List<ServiceLink> home = serving.stream().filter(link -> link.addressing.isHomeOf(ip)).toList();
    return home.isEmpty() ? serving : home;
  }

  /* The kernel also replies through another link in the same subnet. */
  private static boolean lacksAddress(ServiceLink link, ServiceIp ip, Collection<ServiceLink> all) {
    return link.addressing.fails(ip)
        && all.stream()
            .noneMatch(
                other ->
                    other.isChecked()
                        && ReplyAddressCheck.contains(other.addressing.present(), ip));
  }
}
