package dev.starling.core.connections.balance;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.Connections;
import dev.starling.core.connections.FlowDivider;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.BucketTable;
import dev.starling.core.connections.pathtest.PathPlan;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.pathtest.PathTests;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.damping.Shares;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets all fit nodes serve an IP that has the setting {@code balance}. Without this class only the
 * owner takes new flows.
 *
 * <p>Suppose that n1 owns the IP, and n2 and n3 can serve it too. On each of them {@link #choose}
 * makes the node a holder of the IP, so that it gets the address and a place in the ring that keeps
 * connections. The node then <i>offers</i> to take flows, in a field of its description. Each node
 * computes <i>bucket tables</i> from all offers. With them n1's kernel passes a third of the new
 * flows to each peer, and those of n2 and n3 are ready to do so after a failover. See
 * BalanceSimTest.
 *
 * <p>The choice is made within the step of the election, because the ring depends on it. The tables
 * follow 2 ms later, and never while a claim waits for the kernel, so that they lengthen no
 * failover.
 */
public final class Balancing implements FlowDivider {
  /** The tables wait for a later step, so that they delay no announcement. */
  private static final long AFTERWARDS_NANOS = 2_000_000L;

  private final String node;
  private final MemberTable members;
  private final OwnerTable table;
  private final Admission admission;
  private final PeerHolders peers;
  private final PathTests tests;
  private final Graces graces;
  private final PeerOffers offers;
  private final OwnOffers own;
  private final ProvenPaths paths;
  private final FailingPeers failing;
  private final BalanceRequests requests = new BalanceRequests();
  private final BalanceReports reports = new BalanceReports();
  private final FirstTables firstTables = new FirstTables();
  private List<KeptIp> ips = List.of();
  private Map<ServiceIp, KeptIp> byIp = Map.of();

  /** The IPs whose clients send to this node, which therefore divides their flows. */
  private Set<ServiceIp> arriving = Set.of();

  private Event.@Nullable PlanChanged plan;
  private KernelReport.Support support = KernelReport.Support.NONE;
  private BucketReport.ReturnRoutes routes = BucketReport.ReturnRoutes.NONE;
  private @Nullable Map<ServiceIp, List<String>> links;

  /** What the last election says about the nodes; null while there is nothing to divide. */
  private @Nullable ShareFitness fitness;

  private List<PathStatus.Path> tested = List.of();
  private Map<ServiceIp, BalanceStatus> statuses = Map.of();
  private @Nullable List<Byte> field;
  private long divideNanos = Instants.NEVER;
  private long stepNanos = Instants.NEVER;

  /** Whether the kernel still has the rules of this host's previous speaker. */
  private boolean inherits;

  /** Whether the kernel has refused the last tables. */
  private boolean refused;

  /** Whether the kernel's edge has said what this host can do. */
  private boolean surveyed;

  /** Whether this speaker has ever settled. */
  private boolean started;

  private boolean settled;
  private boolean hasOwned;

  /** Whether the last tables leave a node out because its path has no result yet. */
  private boolean untested;

  public Balancing(
      String node,
      MemberTable members,
      OwnerTable table,
      Connections connections,
      Admission admission,
      Graces graces) {
    this.node = node;
    this.members = members;
    this.table = table;
    this.admission = admission;
    peers = connections.peers();
    tests = connections.paths();
    this.graces = graces;
    offers = new PeerOffers(members, peers, graces);
    own = new OwnOffers(node, peers, admission.probes());
    paths = new ProvenPaths(tests, offers, members);
    failing = new FailingPeers(node);
  }

  @Override
  public boolean reported(KernelReport report, long nowNanos) {
    switch (report) {
      case KernelReport.Support next -> {
        support = next;
        surveyed = true;
        links = null;
      }
      case BucketReport.ReturnRoutes next -> routes = next;
      case BucketReport.Divided(boolean accepted) -> refused = !accepted;
      case KernelReport.Inherited(var found) -> inherits = !found.isEmpty();
      case BucketReport.TablesWritten(var request) -> {
        requests.written(request);
        return false;
      }
      case BucketReport.Handshakes(var sample) -> {
        if (failing.record(sample, nowNanos)) {
          divideSoon(nowNanos);
        }
        return false;
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  @Override
  public void plan(Event.PlanChanged next, Collection<KeptIp> all) {
    plan = next;
    links = null;
    ips = all.stream().filter(KeptIp::isActiveActive).toList();
    byIp = ips.stream().collect(Collectors.toMap(KeptIp::ip, it -> it));
  }

  @Override
  public Object inputs() {
    return ips.isEmpty() ? List.of() : List.of(graces.revision().getAsLong(), admission.state());
  }

  @Override
  public Shares shares() {
    return new Shares(
        own.offered(),
        offers::hasAny,
        () -> ips.stream().anyMatch(it -> node.equals(table.owners().get(it.ip()))));
  }

  @Override
  public long choose(Position position, long nowNanos) {
    SortedMap<String, NodeFacts> facts = position.facts();
    Set<ServiceIp> announced = position.announced();
    NodeFacts self = facts.get(node);
    boolean first = !started && self != null && self.settled();
    started |= first;
    hasOwned |= !announced.isEmpty();
    settled = self != null && self.settled();
    if (ips.isEmpty() && fitness == null && !first) {
      return own.deadlineNanos();
    }
    arriving = Set.copyOf(announced);
    offers.read(facts);

    var now = new ShareFitness(node, support.forwards(), admission, table, facts, peers, offers);
    fitness = now;
    own.choose(
        ips.stream()
            .filter(it -> table.rankings().containsKey(it.ip()) || announced.contains(it.ip()))
            .toList(),
        now,
        position.holds(),
        // A host that has booted needs its tables before it gets flows.
        ip -> first && inherits && position.heldEarlier().test(ip),
        nowNanos);
    divideSoon(nowNanos);
    return own.deadlineNanos();
  }

  private void divideSoon(long nowNanos) {
    if ((started || preparesTables()) && surveyed && fitness != null) {
      divideNanos = Instants.earlier(divideNanos, nowNanos + AFTERWARDS_NANOS);
    }
  }

  /**
   * Whether this node comes to a running group without tables, as after a boot. A former owner does
   * not count: it must not wait, because its peers may keep its IPs free for it.
   */
  private boolean isJoining() {
    return !settled && !hasOwned && !inherits;
  }

  private boolean preparesTables() {
    return isJoining() && support.forwards() && ips.stream().anyMatch(offers::any);
  }

  @Override
  public boolean delaysCandidacy() {
    return firstTables.areAwaited();
  }

  private void followFirstTables(long nowNanos) {
    boolean awaited = firstTables.areAwaited();
    // The first offer, or the kernel's first report, may also end every other wait.
    boolean unknown = isJoining() && !ips.isEmpty() && !(surveyed && members.knowsAll());
    boolean unwritten =
        untested
            || Instants.hasCome(divideNanos, nowNanos + AFTERWARDS_NANOS)
            || !requests.isWritten(nowNanos);
    firstTables.setMissing(unknown || (preparesTables() && !refused && unwritten), nowNanos);
    if (settled) {
      firstTables.reset();
    }
    // The candidacy follows in the next step.
    stepNanos = awaited && !firstTables.areAwaited() ? nowNanos : Instants.NEVER;
  }

  @Override
  public void describe(@Nullable HolderReport report) {
    Set<Integer> keys = own.offered().stream().map(HolderReport::key).collect(Collectors.toSet());
    field = report == null || ips.isEmpty() ? null : OfferField.of(routes, keys, report).encode();
  }

  @Override
  public void advance(boolean claiming, long lifetimeNanos, long nowNanos, StepEffects out) {
    if (fitness != null) {
      divideIfDue(fitness, claiming, nowNanos, out);
    }
    requests.sendIfDue(lifetimeNanos, nowNanos, out);
    followFirstTables(nowNanos);
  }

  private void divideIfDue(ShareFitness known, boolean claiming, long nowNanos, StepEffects out) {
    if (!tested.equals(tests.status().paths())) {
      divideSoon(nowNanos);
    }
    tested = tests.status().paths();
    if (Instants.hasCome(divideNanos, nowNanos) && claiming) {
      divideNanos = nowNanos + AFTERWARDS_NANOS;
    } else if (Instants.hasCome(divideNanos, nowNanos)) {
      divide(known, nowNanos, out);
    }
  }

  /** Computes the tables and the status from the latest offers, paths and suspensions. */
  private void divide(ShareFitness known, long nowNanos, StepEffects out) {
    paths.refresh(support.cards(), admission.probes().awaitsDataPlane());
    failing.review(this::passesFlows, nowNanos);
    int groups = ips.stream().mapToInt(it -> Balance.of(it).groups().size()).sum();
    Alone alone = !support.forwards() ? Alone.CANNOT_FORWARD : null;

    alone =
        alone == null && admission.probes().dataPlane().keepsNewFlows() ? Alone.FLOWS_TAKEN : alone;
    var able = new BucketDivision.Own(own.offered(), routes, alone, BucketTable.bucketsFor(groups));
    var division = new BucketDivision(able, known, paths, failing);
    for (KeptIp ip : ips) {
      division.add(ip, lookUpLinks(ip), table.owners().get(ip.ip()));
    }
    // The previous speaker's tables are the better ones only while all their nodes still serve.
    boolean inheritedAreValid =
        inherits && alone == null && offers.withdrawals() + own.withdrawals() == 0;
    boolean mayWait = inheritedAreValid && (awaitsPeers(known.facts()) || division.isIncomplete());
    requests.set(
        division.tables, Hop.ttlMax(members.knownNodes().size() > Hop.SIZE_MAX), mayWait, nowNanos);
    untested = division.causes.values().stream().anyMatch(it -> it.contains(LeftOut.PATH_UNTESTED));
    if (!started) {
      divideNanos = Instants.NEVER;
      return;
    }
    statuses = division.statuses;
    if (refused) {
      statuses.replaceAll((ip, it) -> it.alone() == null ? refusedHere(ip, it) : it);
    }
    if (requests.hasBegun()) {
      reports.log(statuses, out);
    }
    reports.diagnose(division, nowNanos);
    divideNanos = Instants.earlier(requests.inheritNanos(), reports.deadlineNanos());
    divideNanos = Instants.earlier(divideNanos, failing.deadlineNanos());
    fitness = ips.isEmpty() ? null : fitness;
  }

  /* Once the clients arrive at another node, that node's samples decide. */
  private boolean passesFlows(String peer, ServiceIp ip) {
    KeptIp kept = byIp.get(ip);
    return kept != null && arriving.contains(ip) && offers.has(peer, kept);
  }

  /** An owner whose kernel lacks the tables keeps every flow, whatever was planned. */
  private BalanceStatus refusedHere(ServiceIp ip, BalanceStatus planned) {
    if (!node.equals(table.owners().getOrDefault(ip, node))) {
      return planned;
    }
    var self = new TreeMap<>(Map.of(node, 1));
    return new BalanceStatus(
        planned.groups().stream().map(it -> new BalanceStatus.Shares(it.group(), self)).toList(),
        planned.leftOut(),
        Alone.RULES_REFUSED);
  }

  private boolean awaitsPeers(SortedMap<String, NodeFacts> facts) {
    return peers.isAnyUnknown()
        || members.knownNodes().stream().anyMatch(graces.covers())
        || facts.values().stream().anyMatch(it -> !it.settled());
  }

  /**
   * Returns the links on which the IP's clients arrive, and keeps them until the plan or a card
   * changes.
   */
  private List<String> lookUpLinks(KeptIp ip) {
    Map<ServiceIp, List<String>> known = links;
    if (known == null) {
      Map<ServiceIp, List<String>> found = new HashMap<>();
      new PathPlan(node, Objects.requireNonNull(plan), support.cards())
          .ways.forEach((way, each) -> each.forEach(it -> found.put(it, way.links())));
      known = found;
      links = found;
    }
    return known.getOrDefault(ip.ip(), List.of());
  }

  @Override
  public Set<ServiceIp> served() {
    return own.served();
  }

  @Override
  public boolean isOfferedByPeer(KeptIp ip) {
    return offers.any(ip);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(OfferField.TYPE, field);
  }

  @Override
  public FeatureValues addStatus(FeatureValues status) {
    return statuses.isEmpty() ? status : status.with(new BalancedIps(statuses));
  }

  @Override
  public List<Problem> problems() {
    return reports.problems();
  }

  @Override
  public long deadlineNanos() {
    long first = Instants.earlier(stepNanos, firstTables.deadlineNanos());
    return Instants.earlier(first, Instants.earlier(divideNanos, requests.deadlineNanos()));
  }
}
