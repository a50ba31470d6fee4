package dev.starling.core.announce.l2;

import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a plan to the interfaces of this node: which links to capture, for which IPs, and with which
 * witnesses. The link thread evaluates it, because its cost grows with IPs times links.
 */
public final class LinkPlan {
  /** The facts about a host's interfaces that the selection needs. */
  public interface Interfaces {
    /** Returns the interface that has {@code address}, or null. */
    @Nullable String withAddress(InetAddress address);

    /** Returns all interfaces that can be links. */
    SortedSet<String> names();

    /** Sorts interfaces: first those with an IP address, then those with a carrier. */
    List<String> likeliestFirst(SortedSet<String> names);

    /** Whether the interface is an IPv6 router. */
    boolean forwardsIpv6(String name);
  }

  /**
   * The general links, which serve the services that name no link.
   *
   * @param found how many there would be without the limit
   */
  public record Selection(SortedSet<String> links, int found) {
    /** No general link. */
    public static final Selection NONE = all(Collections.emptySortedSet());

    private static Selection all(SortedSet<String> links) {
      return new Selection(links, links.size());
    }

    /** Whether the limit left interfaces out. */
    public boolean isLimited() {
      return found > links.size();
    }
  }

  /** The links that a service uses: on any node ({@code all}), and on this one ({@code own}). */
  private record Names(SortedSet<String> all, SortedSet<String> own) {}

  private final Plan plan;
  private final LinkPolicy policy;
  private final SortedSet<String> named;
  private final List<Pattern> excluded;

  public LinkPlan(Plan plan, LinkPolicy policy) {
    this.plan = plan;
    this.policy = policy;
    named = plan.links();
    excluded =
        policy.anyLink() instanceof LinkPolicy.AllExcept(List<String> patterns)
            ? patterns.stream().map(Pattern::compile).toList()
            : List.of();
  }

  public LinkPolicy policy() {
    return policy;
  }

  /**
   * Selects the general links, which serve the services that name no link.
   *
   * @param before the last selection, which stays while the bind address is on no interface
   * @param limit the most links that a speaker can watch, named ones included
   */
  public Selection selectGeneral(Interfaces host, Selection before, int limit) {
    boolean needed = named.contains(ServicePlan.ANY_LINK);
    if (policy.anyLink() instanceof LinkPolicy.BindLink) {
      if (!needed) {
        return Selection.NONE;
      }
      String link = host.withAddress(policy.bind());
      return link == null ? before : Selection.all(new TreeSet<>(List.of(link)));
    }
    // While every service names its links, those links count as general too. The peers then know
    // that this node has a general link before the first service needs one.
    return needed
        ? limited(notExcluded(host.names()), host, limit - named.size())
        : Selection.all(notExcluded(named));
  }

  private SortedSet<String> notExcluded(SortedSet<String> names) {
    SortedSet<String> kept = new TreeSet<>(names);
    kept.removeIf(name -> excluded.stream().anyMatch(pattern -> pattern.matcher(name).find()));
    return kept;
  }

  private Selection limited(SortedSet<String> found, Interfaces host, int most) {
    if (found.size() <= most) {
      return Selection.all(found);
    }
    List<String> links = new ArrayList<>(host.likeliestFirst(found));
    String bound = host.withAddress(policy.bind());
    if (bound != null && links.remove(bound)) {
      links.addFirst(bound);
    }
    return new Selection(new TreeSet<>(links.subList(0, Math.max(most, 0))), found.size());
  }

  /** Returns the service IPs of each link, given the general links of this node. */
  public SortedMap<String, LinkAddresses> addressesByLink(SortedSet<String> general) {
    SortedMap<String, SortedSet<ServiceIp>> ips = new TreeMap<>();
    SortedMap<String, SortedSet<ServiceIp>> ownable = new TreeMap<>();
    IdentityHashMap<Eligibility, Names> known = new IdentityHashMap<>();
    for (ServicePlan service : plan.services()) {
      Names names = known.computeIfAbsent(service.eligibility(), each -> names(each, general));
      // The links of IPs with an external delivery are opened only for the link checks and the
      // witness.
      Set<ServiceIp> answered = service.isDelivered() ? Set.of() : service.ips();
      for (String link : names.all) {
        ips.computeIfAbsent(link, _ -> new TreeSet<>()).addAll(answered);
      }
      for (String link : names.own) {
        ownable.computeIfAbsent(link, _ -> new TreeSet<>()).addAll(answered);
      }
    }
    policy
        .ipLinks()
        .forEach(
            (ip, names) -> {
              confine(ip, names, general, ips);
              confine(ip, names, general, ownable);
            });
    SortedMap<String, LinkAddresses> links = new TreeMap<>();
    ips.forEach(
        (link, all) ->
            links.put(
                link,
                new LinkAddresses(
                    all,
                    ownable.getOrDefault(link, Collections.emptySortedSet()),
                    general.contains(link))));
    return links;
  }

  private static void confine(
      ServiceIp ip,
      SortedSet<String> names,
      SortedSet<String> general,
      SortedMap<String, SortedSet<ServiceIp>> byLink) {
    byLink.forEach(
        (link, ips) -> {
          if (!names.contains(link)
              && !(names.contains(ServicePlan.ANY_LINK) && general.contains(link))) {
            ips.remove(ip);
          }
        });
  }

  private Names names(Eligibility eligibility, SortedSet<String> general) {
    SortedSet<String> all = new TreeSet<>();
    switch (eligibility) {
      case Eligibility.Anybody(Terms terms) -> addTo(all, terms, general);
      case Eligibility.Listed(SortedMap<String, Terms> nodes) ->
          nodes.values().forEach(terms -> addTo(all, terms, general));
    }
    SortedSet<String> own = new TreeSet<>();
    Terms terms = eligibility.of(policy.node());
    if (terms != null) {
      addTo(own, terms, general);
    }
    return new Names(all, own);
  }

  private static void addTo(SortedSet<String> links, Terms terms, SortedSet<String> general) {
    for (String name : terms.links()) {
      if (name.equals(ServicePlan.ANY_LINK)) {
        links.addAll(general);
      } else if (!name.equals(ServicePlan.ROUTED)) {
        links.add(name);
      }
    }
  }

  /**
   * Returns the witnesses of a link: the configured ones, or else its gateways. A speaker or a
   * service IP is never a witness, because a lone survivor would probe a dead node or itself, and
   * stay silent forever.
   *
   * @param gateways the default gateways of the link
   * @param ips the service IPs of the link
   */
  public List<InetAddress> witnesses(List<InetAddress> gateways, SortedSet<ServiceIp> ips) {
    if (!policy.witnesses().isEmpty()) {
      return outsiders(policy.witnesses(), ips);
    }
    return foreignGateways(gateways, ips);
  }

  /** Returns the neighbours that must learn of a claim: the gateways and the witnesses. */
  public List<InetAddress> routers(List<InetAddress> gateways, SortedSet<ServiceIp> ips) {
    return Stream.concat(foreignGateways(gateways, ips).stream(), witnesses(gateways, ips).stream())
        .distinct()
        .toList();
  }

  private List<InetAddress> foreignGateways(List<InetAddress> gateways, SortedSet<ServiceIp> ips) {
    List<InetAddress> outsiders = outsiders(gateways, ips);
    if (outsiders.size() == gateways.size()) {
      return outsiders;
    }
    // Some gateway is a speaker or a service IP, so drop the link-local gateways too. A speaker
    // that is the IPv4 gateway is also the IPv6 gateway, by a link-local address unknown here.
    return outsiders.stream().filter(gateway -> !gateway.isLinkLocalAddress()).toList();
  }

  /**
   * Returns the witnesses for the check of one link: the configured ones in its subnets, or else
   * its gateways. A link with neither, and without an address, tries all configured ones.
   */
  public List<ServiceIp> checkedWitnesses(
      List<InetAddress> gateways, SortedSet<ServiceIp> ips, List<LinkAddress> own) {
    List<ServiceIp> configured =
        outsiders(policy.witnesses(), ips).stream().map(ServiceIp::new).toList();
    List<LinkAddress> routable = own.stream().filter(each -> !each.isLinkLocal()).toList();
    List<ServiceIp> found =
        configured.stream()
            .filter(ip -> routable.stream().anyMatch(each -> each.subnet().contains(ip)))
            .toList();
    if (found.isEmpty()) {
      found = outsiders(gateways, ips).stream().map(ServiceIp::new).toList();
    }
    return (found.isEmpty() && routable.isEmpty() ? configured : found)
        .stream().filter(ip -> own.stream().noneMatch(each -> each.ip().equals(ip))).toList();
  }

  private List<InetAddress> outsiders(List<InetAddress> hosts, SortedSet<ServiceIp> ips) {
    return hosts.stream()
        .filter(host -> !policy.speakers().contains(host) && !ips.contains(new ServiceIp(host)))
        .toList();
  }
}
