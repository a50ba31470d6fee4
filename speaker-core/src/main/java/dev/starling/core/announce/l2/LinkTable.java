package dev.starling.core.announce.l2;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.LinkState;
import dev.starling.core.PeerMessage;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.health.linkcheck.Demotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.links.Impairments;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.links.Uplinks;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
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
 * The last known state of this node's links, and what the node can serve with them.
 *
 * <p>A service names its links, and the kernel has interfaces. This table maps between the two, so
 * that the election, the answer tables and the probes agree on what works. A <i>link name</i> is an
 * interface's name, or one of two words: {@link ServicePlan#ANY_LINK} stands for all <i>general</i>
 * links, those for the services that name none, and {@link ServicePlan#ROUTED} for a BGP router.
 *
 * <p>A link can fail in three ways, which have different sources and effects:
 *
 * <ul>
 *   <li>It is not <i>usable</i>, as without a carrier ({@link #put}). The node stops answering on
 *       it and stops advertising it, and its subnets may be lost.
 *   <li>It fails its link check, as behind a dead switch port ({@link #demote}). The node still
 *       advertises it, but becomes the last resort for its IPs ({@link #impairments}).
 *   <li>It is <i>suppressed</i>: the speaker is alone, and this link's witness is silent while
 *       another link works ({@link #suppress}). The node neither answers on it nor advertises it,
 *       because a peer may serve that segment.
 * </ul>
 *
 * <p>The link thread's reports and the plan arrive as events. The results of the checks arrive in
 * the derive stage, before the speaker describes itself. All other methods only read, apart from
 * {@link #pollRestored}. See {@code LinkTableTest}, {@code LostSubnetsTest} and {@code
 * SpeakerCardsTest}.
 */
public final class LinkTable {
  /** Each link that the link thread has reported, by name. */
  private final SortedMap<String, LinkState> states = new TreeMap<>();

  private final LostSubnets lost = new LostSubnets();
  private SortedSet<MacAddress> bondPorts = Collections.emptySortedSet();

  // From the plan.
  private List<ServicePlan> services = List.of();
  private SortedSet<String> named = new TreeSet<>();
  private boolean hasBgpService;
  private IpCards cards = IpCards.NONE;
  private StrandedIps stranded = new StrandedIps(List.of(), PlacementRules.NONE);

  // From the link checks, BGP and the test for isolation.
  private Demotion demotion = Demotion.NONE;
  private Set<String> unwitnessed = Set.of();
  private boolean reachesRouter;
  private SortedSet<String> suppressed = Collections.emptySortedSet();

  /** The link names that are no longer suppressed, until {@link #pollRestored} returns them. */
  private final SortedSet<String> restored = new TreeSet<>();

  /** Takes the services and their link names from the plan. */
  public void plan(Plan plan) {
    named = plan.links();
    services = plan.services();
    hasBgpService = services.stream().anyMatch(it -> it.isRouted() && !it.isDelivered());
    lost.update(all(), services);
  }

  /** Takes the settings of single IPs and services. Call it after {@link #plan}. */
  void policy(LinkPolicy policy, PlacementRules rules) {
    cards = new IpCards(services, policy.ipLinks());
    stranded = new StrandedIps(services, rules);
  }

  /** Returns the link names of the IPs that name their own links. The map does not change. */
  public Map<ServiceIp, SortedSet<String>> ipLinks() {
    return cards.links();
  }

  /** Whether the service of {@code ip} needs a card that is down or fails its link check. */
  public boolean hasLostCard(ServiceIp ip) {
    return lackingCard(LinkState::usable).stream().anyMatch(ips -> ips.contains(ip));
  }

  /**
   * Returns the IPs of each service that needs a card that is down, fails its link check, or is
   * excluded by {@link #suppress}.
   */
  List<SortedSet<ServiceIp>> incomplete() {
    return lackingCard(this::serves);
  }

  /** Whether this node could serve the service only by counting on the links {@code weak}. */
  boolean dependsOn(Set<String> weak, String node, ServicePlan service) {
    return service.ips().stream()
        .map(ip -> service.linksOf(node, ip, ipLinks()))
        .filter(names -> !names.contains(ServicePlan.ROUTED))
        .distinct()
        .anyMatch(names -> resolve(names).values().stream().allMatch(weak::containsAll));
  }

  /** Whether the IPs of the service are on different cards. */
  boolean spansCards(String node, ServicePlan service) {
    return service.ips().stream().map(ip -> service.linksOf(node, ip, ipLinks())).distinct().count()
        > 1;
  }

  /** Returns the IPs of each service with an IP none of whose cards is alive and {@code works}. */
  private List<SortedSet<ServiceIp>> lackingCard(Predicate<LinkState> works) {
    Predicate<LinkState> alive = link -> !demotion.deadLinks().contains(link.name());
    return cards.lacking(
        name ->
            states.values().stream()
                .filter(link -> standsFor(name, link))
                .anyMatch(works.and(alive)));
  }

  /** Whether any service names this link, on any node. */
  public boolean isNamed(String link) {
    return named.contains(link);
  }

  /** Stores the state of a link, and returns its previous state or null. */
  public @Nullable LinkState put(LinkState link) {
    LinkState before = states.put(link.name(), link);
    // A link that no service uses was closed on purpose and has not failed.
    boolean relevant = isNamed(link.name()) || (link.general() && isNamed(ServicePlan.ANY_LINK));
    if (before != null && !link.usable() && relevant) {
      lost.failed(before);
    }
    lost.update(all(), services);
    return before;
  }

  /** Returns why this node should be only the last resort for some IPs. */
  public Impairments impairments() {
    return new Impairments(lost.current(), lackingCard(LinkState::usable), demotion.subnets());
  }

  /**
   * Stores the result of the link checks.
   *
   * @param withoutWitness the links that are up, and on which neither a witness nor a peer answers
   */
  public void demote(Demotion next, Set<String> withoutWitness) {
    demotion = next;
    unwitnessed = withoutWitness;
  }

  /** See {@link StrandedIps}. */
  SortedSet<ServiceIp> strandedIps() {
    return stranded.of(states.values(), lost.current(), unwitnessed);
  }

  /** Whether the link to the IP's subnet is down or silent, while another link works. */
  public boolean isStranded(ServiceIp ip) {
    return (!lost.current().isEmpty() || !unwitnessed.isEmpty())
        && StrandedIps.unreached(states.values(), lost.current(), unwitnessed).stream()
            .anyMatch(subnet -> subnet.contains(ip));
  }

  Demotion demotion() {
    return demotion;
  }

  /**
   * Returns the other usable links that share a subnet with {@code link}. When it fails, its
   * clients must learn the MAC address of one of these.
   */
  List<String> siblingsOf(LinkState link) {
    List<Subnet> subnets =
        link.subnets().stream()
            .filter(each -> !each.first().address().isLinkLocalAddress())
            .toList();
    return states.values().stream()
        .filter(
            other ->
                other.usable()
                    && !other.name().equals(link.name())
                    && !Collections.disjoint(other.subnets(), subnets))
        .map(LinkState::name)
        .toList();
  }

  /** Sets the links on which this speaker must not answer, though they are usable. */
  public void suppress(SortedSet<String> next) {
    for (LinkState link : states.values()) {
      if (!next.contains(link.name()) && link.usable() && !serves(link)) {
        restored.add(link.name());
        if (link.general()) {
          restored.add(ServicePlan.ANY_LINK);
        }
      }
    }
    suppressed = next.equals(suppressed) ? suppressed : new TreeSet<>(next);
  }

  /**
   * Returns the links that {@link #suppress} has stopped excluding, each once, as soon as they are
   * among the names {@code inEffect}. Another host may have claimed their IPs meanwhile, so the
   * caller probes for those again.
   */
  public List<String> pollRestored(SortedSet<String> inEffect) {
    List<String> due = new ArrayList<>(restored);
    due.retainAll(inEffect);
    restored.removeAll(due);
    return due;
  }

  public void remove(String name) {
    states.remove(name);
    restored.remove(name);
  }

  public @Nullable LinkState get(String name) {
    return states.get(name);
  }

  public Collection<LinkState> all() {
    return Collections.unmodifiableCollection(states.values());
  }

  /** Sets whether this node reaches a router, which makes {@link ServicePlan#ROUTED} usable. */
  public void reachesRouter(boolean reaches) {
    reachesRouter = reaches;
  }

  /**
   * Returns what can show that a lone speaker is not cut off. A router counts if a service is
   * announced by BGP, or if no service names any link.
   */
  public Uplinks uplinks() {
    return new Uplinks(all(), reachesRouter && (hasBgpService || named.isEmpty()));
  }

  /** Stores the MAC addresses of the ports of this node's bonds, for {@link #macs}. */
  void bondPorts(Set<MacAddress> macs) {
    bondPorts = new TreeSet<>(macs);
  }

  /** Whether a link of this node has this MAC address. */
  public boolean hasMac(String mac) {
    return states.values().stream().anyMatch(link -> mac.equals(link.mac()));
  }

  /** Returns the MAC addresses for the description, by which peers recognise this node's frames. */
  public SortedSet<MacAddress> macs() {
    SortedSet<MacAddress> macs = new TreeSet<>();
    for (LinkState link : states.values()) {
      if (link.usable()
          && isLasting(link)
          && link.mac() != null
          && macs.size() < PeerMessage.LINKS_MAX) {
        MacAddress.parse(link.mac()).ifPresent(mac -> macs.add(mac));
      }
    }
    for (MacAddress port : bondPorts) {
      // Bond ports fill at most half of the list, which leaves the protocol its place.
      if (macs.size() < PeerMessage.LINKS_MAX / 2) {
        macs.add(port);
      }
    }
    return macs;
  }

  /** Returns the number of usable links. */
  public int usable() {
    return (int) states.values().stream().filter(LinkState::usable).count();
  }

  /**
   * Returns the link names for the description: those of the usable links, and {@link
   * ServicePlan#ANY_LINK} if one of them is general.
   *
   * <p>Links that no service names yet are included, so that a service that starts to use one has
   * an owner at once. A general link, which serves the services that name no link, is listed by its
   * own name only if a service names it, or if it has an address and the names fit the limit.
   */
  public SortedSet<String> advertisedNames() {
    boolean routed = hasBgpService && reachesRouter;
    SortedSet<String> names = servingNames(this::isLasting);
    if (routed) {
      names.add(ServicePlan.ROUTED);
    }
    if (names.size() <= PeerMessage.LINKS_MAX) {
      return names;
    }
    names = servingNames(link -> !link.general() || isNamed(link.name()));
    // ROUTED is left out if the list is full, as with 63 named links and ANY_LINK.
    if (routed && names.size() < PeerMessage.LINKS_MAX) {
      names.add(ServicePlan.ROUTED);
    }
    return names;
  }

  /** Returns the names of the serving links that are {@code listed}, and ANY_LINK if it serves. */
  private SortedSet<String> servingNames(Predicate<LinkState> listed) {
    SortedSet<String> names = new TreeSet<>();
    for (LinkState link : states.values()) {
      if (serves(link) && listed.test(link) && PeerMessage.isLinkName(link.name())) {
        names.add(link.name());
      }
      if (serves(link) && link.general()) {
        names.add(ServicePlan.ANY_LINK);
      }
    }
    return names;
  }

  /**
   * Whether the link belongs in the description. A general link without an address, which no
   * service names, is usually a Pod's. To list it would cost a broadcast for each Pod that starts
   * or ends.
   */
  private boolean isLasting(LinkState link) {
    return !link.general() || isNamed(link.name()) || link.addressed();
  }

  /** Returns the links that each of the names stands for, if they are usable and not suppressed. */
  public SortedMap<String, SortedSet<String>> resolve(SortedSet<String> names) {
    SortedMap<String, SortedSet<String>> linksByName = new TreeMap<>();
    for (String name : names) {
      SortedSet<String> links = new TreeSet<>();
      for (LinkState link : states.values()) {
        if (standsFor(name, link) && serves(link)) {
          links.add(link.name());
        }
      }
      linksByName.put(name, links);
    }
    return linksByName;
  }

  private static boolean standsFor(String name, LinkState link) {
    return name.equals(ServicePlan.ANY_LINK) ? link.general() : link.name().equals(name);
  }

  private boolean serves(LinkState link) {
    return link.usable() && !suppressed.contains(link.name());
  }

  /**
   * Whether {@code link} is a known link that recovers while no other is usable. Ask before {@link
   * #put}.
   */
  public boolean isFirstToRecover(LinkState link) {
    return link.usable() && states.containsKey(link.name()) && usable() == 0;
  }
}
