package dev.starling.core.absence.restart;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.absence.ProxyTable;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.ProxyRule;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the <i>proxy</i> of a node whose speaker restarts: answers ARP and NDP for its IPs with
 * its MAC address, and probes its kernel.
 *
 * <p>While n1's speaker is gone, n1's kernel still serves the connections, but nothing on n1
 * answers ARP for the service IPs. Without a proxy, new clients and those whose ARP entry expires
 * could not reach n1, or the IPs would have to move. See {@code
 * RestartSimTest.aRollingRestartMovesNoIpAndKeepsTheAddresses}.
 *
 * <p>The proxy of an IP is the node that the election would give it to, say n2. So the rules that
 * allow one owner also allow one proxy, and n2 decides alone when the grace ends and it takes the
 * IP itself. n2 answers only after n1's kernel has replied to a probe. It sends from its own MAC
 * address, so that no switch learns n1 on the wrong port.
 */
public final class ProxyAdvertiser implements ElectionPart, ProxyRule {
  private final String node;
  private final StepContext step;
  private final RestartGrace grace;
  private final LinkTable links;
  private final HostEvidence.Reader hosts;
  private final UniqueGuard guard;
  private final HandBack handBack = new HandBack();

  private final ProxyTable table;
  private final Supplier<Set<String>> stalledNodes;
  private Set<String> silentProxies = Set.of();

  /** Only a running speaker can announce the one route of such an IP. */
  private Set<ServiceIp> routedByOwner = Set.of();

  /** The IPs whose proxy this node is, with the links on which it may answer. */
  private Map<ServiceIp, List<String>> answered = Map.of();

  private SortedMap<String, SortedSet<String>> usable = Collections.emptySortedMap();
  private Map<ServiceIp, Assignment.Proxy> lastProxies = Map.of();
  private long election;
  private long revision;

  /** Whether the table of answers must be built again. */
  private boolean stale;

  public ProxyAdvertiser(
      StepContext step,
      RestartGrace grace,
      LinkTable links,
      UniqueGuard guard,
      ProxyTable table,
      Supplier<Set<String>> stalledNodes) {
    this.stalledNodes = stalledNodes;
    this.table = table;
    this.guard = guard;
    this.step = step;
    node = step.node();
    this.grace = grace;
    this.links = links;
    hosts = step.hosts().newReader();
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
    on.report(Event.ForeignClaim.class, (it, _, _) -> it.states() && announced(it));
    on.report(Event.HostsProbed.class, (_, _, _) -> probed());
  }

  private void plan(Event.PlanChanged changed) {
    routedByOwner =
        changed.bgp().services().stream()
            .filter(RoutedService::ownerOnly)
            .flatMap(each -> each.ips().stream())
            .collect(Collectors.toSet());
  }

  /** Returns whether an answer of this proxy may end. */
  private boolean announced(Event.ForeignClaim claim) {
    stale |= handBack.announced(claim.ip());
    long before = revision;
    for (InGrace each : grace.absent.all()) {
      if (each.proxies().containsKey(claim.ip())
          && !each.departure().hasMac(claim.mac())
          && each.moved.add(claim.ip())) {
        // The clients have followed that announcement.
        revision++;
      }
    }
    return stale || revision != before;
  }

  /**
   * Returns whether a host has missed a probe, or has replied for the first time, after which this
   * proxy answers in its name.
   */
  private boolean probed() {
    boolean inDoubt = false;
    for (InGrace each : grace.absent.all()) {
      for (WatchedHost host : each.probes.watched().filter(WatchedHost::hasJustReplied).toList()) {
        each.lastHeardNanos = step.arrivedNanos();
        stale |= host.hasJustFoundMac();
      }
      inDoubt |= each.probes.isInDoubt();
    }
    return stale || inDoubt;
  }

  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    if (!grace.absent.all().isEmpty()) {
      var next = links.resolve(inputs.usableLinks());
      Set<String> silent = stalledNodes.get();
      revision += next.equals(usable) && silent.equals(silentProxies) ? 0 : 1;
      silentProxies = silent;
      usable = next;
    }
  }

  @Override
  public long revision() {
    return revision + grace.revision();
  }

  /**
   * Returns the node that answers in the name of the absent {@code owner}, or null if the IP must
   * move. The winner of the election must be able to: this node by sharing a link with the owner,
   * and a peer by declaring the grace.
   */
  @Override
  public @Nullable String proxyFor(
      IpRanking ranking,
      String owner,
      @Nullable String winner,
      SortedMap<String, NodeFacts> facts) {
    InGrace absent = grace.absent.get(owner);
    ServicePlan service = ranking.service();
    if (absent == null
        || routedByOwner.contains(ranking.ip())
        || service.eligibility().of(owner) == null
        || absent.moved.contains(ranking.ip())) {
      return null;
    }
    String proxy = winner == null ? fallbackProxy(ranking, owner, facts) : winner;
    if (proxy == null) {
      return null;
    }
    boolean able =
        proxy.equals(node)
            ? service.isDelivered() || !sharedLinks(absent, service).isEmpty()
            : absent.restored
                || absent.declarations.isRunning()
                || grace.absent.honours(proxy, absent);
    return able ? proxy : null;
  }

  /* No other node may own the IP, as with one endpoint and the traffic policy Local. */
  private static @Nullable String fallbackProxy(
      IpRanking ranking, String owner, SortedMap<String, NodeFacts> members) {
    SortedSet<String> names = ranking.service().linksOf(owner);
    for (String name : ranking.hashed()) {
      NodeFacts facts = members.get(name);
      if (facts != null && facts.settled() && !Collections.disjoint(facts.usableLinks(), names)) {
        return name;
      }
    }
    return null;
  }

  private List<String> sharedLinks(InGrace absent, ServicePlan service) {
    SortedSet<String> names = service.linksOf(node);
    return (names.isEmpty() ? service.linksOf(absent.node()) : names)
        .stream()
            .flatMap(name -> usable.getOrDefault(name, Collections.emptySortedSet()).stream())
            .filter(link -> absent.departure().addresses().containsKey(link))
            .distinct()
            .toList();
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    if (assignment.election() != election) {
      election = assignment.election();
      handBack(assignment, nowNanos);
      adopt(assignment);
    }
    stale |= handBack.expire(nowNanos);
    if (stale) {
      stale = false;
      table.set(ProxyTable.Cause.HAND_BACK, handBack.answers());
      table.set(ProxyTable.Cause.RESTART, answers());
    }
    hosts.follow(
        grace.absent.all().stream().flatMap(it -> it.probes.watched()).toList(), out::frame);
  }

  /** Keeps the answers for the IPs whose grace has just ended; see {@link HandBack}. */
  private void handBack(Assignment next, long nowNanos) {
    for (ServiceIp ip : answered.keySet()) {
      ServicePlan service = next.services().apply(ip);
      // In a large cluster, an answer for a unique IP would need the quorum lease.
      if (!next.proxies().containsKey(ip)
          && service != null
          && !(service.unique() && guard.isSparse())) {
        handBack.begin(
            ip, Objects.requireNonNull(lastProxies.get(ip)).owner(), table.published(), nowNanos);
      }
    }
    lastProxies = next.proxies();
    stale |=
        handBack.retain(
            (ip, owner) -> owner.equals(next.owners().get(ip)) && !lastProxies.containsKey(ip));
  }

  @Override
  public long deadlineNanos() {
    return handBack.deadlineNanos();
  }

  /**
   * Takes the proxies of a new election, and probes each host on the links that this node needs.
   */
  private void adopt(Assignment assignment) {
    Map<String, SortedMap<ServiceIp, String>> proxies = new HashMap<>();
    Map<ServiceIp, List<String>> elected = new HashMap<>();
    Set<String> pinged = new HashSet<>();
    assignment
        .proxies()
        .forEach(
            (ip, proxy) -> {
              proxies.computeIfAbsent(proxy.owner(), _ -> new TreeMap<>()).put(ip, proxy.node());
              if (proxy.node().equals(node) || standsIn(proxy, assignment.services().apply(ip))) {
                InGrace absent = Objects.requireNonNull(grace.absent.get(proxy.owner()));
                ServicePlan service = Objects.requireNonNull(assignment.services().apply(ip));
                if (service.isDelivered()) {
                  pinged.add(proxy.owner());
                } else {
                  boolean answers = proxy.mayAnswer() && !grace.absent.isDisputed(absent);
                  elected.put(ip, answers ? sharedLinks(absent, service) : List.of());
                }
              }
            });
    stale |= !elected.isEmpty() || !answered.isEmpty();
    answered = Map.copyOf(elected);
    for (InGrace each : grace.absent.all()) {
      each.elected(proxies.getOrDefault(each.node(), Collections.emptySortedMap()), node);
      Set<String> used = new HashSet<>();
      each.proxies().keySet().forEach(ip -> used.addAll(answered.getOrDefault(ip, List.of())));
      each.probes.use(each.departure(), used, pinged.contains(each.node()));
    }
  }

  /**
   * The observers of a stalled proxy answer in its place, as they do for a stalled owner. See
   * {@code StallSimTest.newClientsOfARestartingNodeAreServedWhileItsProxyIsStalled}.
   */
  private boolean standsIn(Assignment.Proxy proxy, @Nullable ServicePlan service) {
    return silentProxies.contains(proxy.node())
        && service != null
        && !service.unique()
        && !service.isDelivered();
  }

  private Map<String, Map<ServiceIp, MacAddress>> answers() {
    Map<String, Map<ServiceIp, MacAddress>> next = new TreeMap<>();
    for (InGrace each : grace.absent.all()) {
      each.answered = new HashSet<>();
      for (ServiceIp ip : each.proxies().keySet()) {
        for (String link : answered.getOrDefault(ip, List.of())) {
          MacAddress mac = each.probes.macOn(link);
          if (mac != null && each.isKnownToServe.test(ip)) {
            next.computeIfAbsent(link, _ -> new TreeMap<>()).put(ip, mac);
            each.answered.add(ip);
          }
        }
      }
    }
    return next;
  }
}
