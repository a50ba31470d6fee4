package dev.starling.core.connections.pathtest;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.Neighbour;
import dev.starling.core.connections.requests.PathProbe;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.PeerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The paths that the drains of a plan would use: for each drained IP, the links on which its
 * clients arrive.
 *
 * <p>Suppose that n1 and n2 share a service network and a management network, and that the latter's
 * switch drops forwarded packets. No client arrives there, so that filter breaks nothing. Probing
 * every link would raise a false alarm, and make {@code drain --strict} refuse a safe move. So an
 * IP's links are those on which it is announced, or else those in its subnet, and for a BGP route
 * also those towards the routers. If there is none, the link of the speakers' own traffic counts,
 * and failing that all links do.
 *
 * <p>The class also builds each probe, with the addresses that the real rules would use.
 */
public final class PathPlan {
  /** The dummy addresses of RFC 7600 and RFC 9780. */
  private static final ServiceIp NO_IPV4 = ServiceIp.of("192.0.0.8");

  private static final ServiceIp NO_IPV6 = ServiceIp.of("100:0:0:1::1");

  /** Where the clients of some IPs arrive. */
  public record Way(List<String> links, boolean ipv6) {}

  /** The drained IPs, by their way. */
  public final Map<Way, List<ServiceIp>> ways = new LinkedHashMap<>();

  private final String node;
  private final Event.PlanChanged plan;
  private final SortedMap<String, List<LinkAddress>> cards;
  private final Map<ServiceIp, ServicePlan> elected = new HashMap<>();
  private final Set<ServiceIp> routed = new HashSet<>();
  private final SortedMap<ServiceIp, String> services = new TreeMap<>();

  public PathPlan(String node, Event.PlanChanged plan, SortedMap<String, List<LinkAddress>> cards) {
    this.node = node;
    this.plan = plan;
    this.cards = cards;
    plan.plan().services().forEach(it -> it.ips().forEach(ip -> elected.put(ip, it)));
    plan.bgp().services().forEach(it -> routed.addAll(it.ips()));
    plan.connections()
        .forEach(
            (ip, rule) -> {
              if (rule.drains()) {
                services.put(ip, rule.service());
              }
            });
    SortedSet<String> towardsRouters = towardsRouters();
    for (ServiceIp ip : services.keySet()) {
      ways.computeIfAbsent(wayOf(ip, towardsRouters), _ -> new ArrayList<>()).add(ip);
    }
  }

  private Way wayOf(ServiceIp ip, SortedSet<String> towardsRouters) {
    SortedSet<String> links = new TreeSet<>();
    ServicePlan service = elected.get(ip);
    if (service != null) {
      links.addAll(service.linksOf(node, ip, plan.linkPolicy().ipLinks()));
      links.retainAll(cards.keySet());
    }
    if (links.isEmpty()) {
      links.addAll(having(own -> !own.isHostRoute() && own.subnet().contains(ip)));
    }
    if (routed.contains(ip)) {
      links.addAll(towardsRouters);
    }
    if (links.isEmpty()) {
      links.addAll(having(own -> own.ip().address().equals(plan.linkPolicy().bind())));
    }
    return new Way(List.copyOf(links.isEmpty() ? cards.keySet() : links), ip.isIpv6());
  }

  private SortedSet<String> towardsRouters() {
    SortedSet<String> links = new TreeSet<>();
    for (var router : plan.bgp().peering().router().neighbors()) {
      switch (router.address()) {
        case PeerAddress.Link(String name) -> links.add(name);
        case PeerAddress.Ip(ServiceIp ip) ->
            links.addAll(having(own -> !own.isLinkLocal() && own.subnet().contains(ip)));
      }
    }
    links.retainAll(cards.keySet());
    return links;
  }

  private List<String> having(Predicate<LinkAddress> address) {
    return cards.entrySet().stream()
        .filter(it -> it.getValue().stream().anyMatch(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the services that this node drains and a peer does not, although both may serve. */
  SortedSet<String> lackedBy(String peer, PathField theirs) {
    SortedSet<String> lacked = new TreeSet<>();
    services.forEach(
        (ip, name) -> {
          if (theirs.lacks(ip) && mayServe(node, ip) && mayServe(peer, ip)) {
            lacked.add(name);
          }
        });
    return lacked;
  }

  private boolean mayServe(String member, ServiceIp ip) {
    ServicePlan service = elected.get(ip);
    return service == null || routed.contains(ip) || service.eligibility().of(member) != null;
  }

  /**
   * Returns a probe on the links that {@code Rings} would use; null if a node has no address there.
   */
  @Nullable PathProbe probe(
      String peer, String link, ServiceIp ip, long token, HolderReport own, HolderReport theirs) {
    List<LinkAddress> card = cards.getOrDefault(link, List.of());
    List<ServiceIp> beside = theirs.addressesBeside(card);
    ServiceIp gateway = routable(beside, ip);
    if (gateway == null) {
      return null;
    }
    // A host may have one link-local address on several links, so the last one names the link.
    ServiceIp back =
        theirs.cards().stream()
            .filter(it -> it.stream().map(LinkAddress::ip).anyMatch(beside.getLast()::equals))
            .findFirst()
            .map(it -> routable(own.addressesBeside(it), ip))
            .orElse(null);
    return back == null
        ? null
        : new PathProbe(new Neighbour(peer, link, gateway), token, back, source(card, ip));
  }

  /** A link-local address comes first, and is taken only if the family has no other. */
  private static @Nullable ServiceIp routable(List<ServiceIp> addresses, ServiceIp like) {
    return addresses.reversed().stream()
        .filter(it -> it.isIpv6() == like.isIpv6())
        .findFirst()
        .orElse(null);
  }

  /** The subnet's first address is no host's, and no filter of reserved ranges drops it. */
  private static ServiceIp source(List<LinkAddress> card, ServiceIp ip) {
    return card.stream()
        .filter(it -> it.ip().isIpv6() == ip.isIpv6() && !it.isLinkLocal())
        .filter(it -> it.subnet().length() <= (ip.isIpv6() ? 126 : 30))
        .map(it -> it.subnet().first())
        .filter(it -> !it.equals(ip) && card.stream().noneMatch(own -> own.ip().equals(it)))
        .findFirst()
        .orElse(ip.isIpv6() ? NO_IPV6 : NO_IPV4);
  }
}
