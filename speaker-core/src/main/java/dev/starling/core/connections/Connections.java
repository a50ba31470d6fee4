package dev.starling.core.connections;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.balance.Admission;
import dev.starling.core.connections.balance.Balancing;
import dev.starling.core.connections.balance.Graces;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.pathtest.PathTests;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.connections.ring.CutOff;
import dev.starling.core.connections.ring.Forwarding;
import dev.starling.core.connections.ring.HostSilence;
import dev.starling.core.connections.ring.HostWatch;
import dev.starling.core.connections.ring.InheritedRing;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.MemoryRequests;
import dev.starling.core.connections.ring.OtherHolders;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Ranks;
import dev.starling.core.connections.ring.Reachability;
import dev.starling.core.connections.ring.ReportField;
import dev.starling.core.connections.ring.Rings;
import dev.starling.core.connections.ring.RouteGate;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.damping.Shares;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.step.RoutinePart;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The speaker's part that keeps connections. It follows the election, and never changes it. */
public final class Connections implements RoutinePart, FieldSource {
  /** What no announcement depends on waits for a later step. */
  private static final long AFTERWARDS_NANOS = 20_000_000L;

  /** The members tell a new speaker of its predecessor's drains within this time. */
  private static final long REPORTS_NANOS = 1_250_000_000L;

  /** The inputs that come from other parts. */
  private record Input(
      long election, long members, long health, Object shares, boolean settled, boolean leaving) {}

  private final String node;
  private final StepContext step;
  private final MemberTable members;
  private final LocalHealth health;
  private final PeerHolders peers;
  private final WakerChoice replicas;
  private final ResetRequests resets;
  private final HostWatch hosts;
  private final Ranks ranks;
  private final RingBuilder builder;
  private final CutOff cutOff;
  private final MemoryRequests memory;
  private final CarrierReporter ownReport;
  private final PathTests paths;

  private final Balancing balancing;
  private final InheritedRing inherited = new InheritedRing();
  private final RouteGate routeGate = new RouteGate();
  private final LocalDrains drains = new LocalDrains();
  private final HostSilence silence = new HostSilence();
  private final Forwarding forwarding;
  private final ReportField field = new ReportField();
  private final Map<ServiceIp, KeptIp> ips = new LinkedHashMap<>();
  private KernelReport.Support support = KernelReport.Support.NONE;
  private Assignment assignment = Assignment.NONE;
  private SortedMap<String, NodeFacts> facts = Collections.emptySortedMap();
  private List<BgpStatus.Route> routes = List.of();
  private Set<ServiceIp> drained = Set.of();
  private Set<ServiceIp> serving = Set.of();
  private Set<ServiceIp> kept = Set.of();
  private Set<ServiceIp> inheritable = Set.of();
  private ConnectionStatus status = ConnectionStatus.NONE;
  private List<Problem> problems = List.of();
  private @Nullable Input input;
  private @Nullable Rings rings;
  private @Nullable HolderReport report;
  private Set<ServiceIp> undrained = Set.of();
  private boolean planned;

  private boolean routesChanged;
  private boolean inspected;
  private long supportNanos = Instants.NEVER;
  private boolean used;
  private boolean ready;

  private @Nullable RingMemory recalled;
  private long updateNanos = Instants.NEVER;
  private long afterwardsNanos = Instants.NEVER;

  public Connections(
      StepContext step, MemberTable members, OwnerTable table, Admission admission, Graces graces) {
    this.step = step;
    node = step.node();
    forwarding = new Forwarding(step);
    this.members = members;
    health = admission.rank().health();
    peers = new PeerHolders(node, members);
    replicas = new WakerChoice(node, members, table, peers);
    resets = new ResetRequests(node, peers);
    hosts = new HostWatch(peers, silence);
    cutOff = new CutOff(peers, silence);
    ranks = new Ranks(node);
    builder =
        new RingBuilder(
            new RingBuilder.Inputs(node, members, peers, silence, cutOff, forwarding),
            ranks,
            drains);
    memory = new MemoryRequests(node, peers, drains);
    ownReport = new CarrierReporter(step, ips, drains, ranks, peers);
    paths = new PathTests(node, members);
    balancing = new Balancing(node, members, table, admission, peers, paths, graces);
  }

  @Override
  public void subscribe(Subscriptions on) {
    forwarding.subscribe(on);
    cutOff.subscribe(on);
    peers.subscribe(on);
    paths.subscribe(on);
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
    on.change(Event.ViewInstalled.class, (_, _, _) -> input = null);
    on.change(Event.DrainRequested.class, (_, _, _) -> input = null);
    on.change(Event.SessionsChanged.class, (_, _, _) -> input = null);
    // The lease matters only to the clients of a node that has left the group or an IP.
    on.change(
        Event.LeaseChanged.class,
        (_, _, _) -> input = peers.absent().isEmpty() && resets.isIdle() ? input : null);
    on.change(Event.RestartRequested.class, (_, _, _) -> ownReport.beginRestart());
    on.report(Event.KernelReported.class, (it, now, _) -> reported(it.report(), now));
  }

  @Override
  public void begin(long nowNanos) {
    forwarding.gate.expire(nowNanos);
    supportNanos = Instants.hasCome(supportNanos, nowNanos) ? Instants.NEVER : supportNanos;
  }

  /** Returns false for the confirmation of a request, which {@link Forwarding} judges. */
  private boolean reported(KernelReport report, long nowNanos) {
    paths.reported(report, nowNanos);
    input = balancing.reported(report, nowNanos) ? null : input;
    switch (report) {
      case KernelReport.Inherited(var found) -> inherited.inherit(found);
      case KernelReport.Recalled(var stored) -> {
        recalled = stored;
        input = null;
      }
      case KernelReport.Support next -> {
        support = next;
        inspected = true;
        supportNanos = Instants.NEVER;
        input = null;
      }
      case KernelReport.Counted(var connections) -> {
        drains.counted(connections, ready, nowNanos);
        input = null;
      }
      case KernelReport.Probed(var answered) ->
          input = silence.probed(answered, nowNanos) ? null : input;
      default -> {}
    }
    return !(report instanceof KernelReport.Applied);
  }

  /** Renews the forwarding rules. */
  @Override
  public boolean advance(long nowNanos, StepEffects out) {
    if (Instants.hasCome(reviewsDeadlineNanos(), nowNanos)) {
      return true;
    }
    forwarding.sendIfDue(nowNanos, out);
    return false;
  }

  @Override
  public boolean isSteady(long nowNanos) {
    return !forwarding.isClaiming();
  }

  private void plan(Event.PlanChanged changed, long nowNanos) {
    ips.clear();
    KeptIp.of(changed.connections(), changed.addresses().keySet())
        .forEach(it -> ips.put(it.ip(), it));
    used |= !ips.isEmpty();
    drained = ipsWhere(it -> it.rule().drains());
    if (!planned && !inspected && !drained.isEmpty()) {
      supportNanos = nowNanos + PeerWait.LIMIT_NANOS;
    }
    planned = true;
    forwarding.outlast(ips.values());
    balancing.plan(changed, ips.values());

    inheritable = drained;
    input = null;
  }

  /** Whether a starting speaker must not claim yet, because it could not forward packets. */
  public boolean delaysCandidacy() {
    return supportNanos != Instants.NEVER || balancing.delaysCandidacy();
  }

  /** Sets whether this node reaches no neighbour, so that a peer's silence proves nothing. */
  public void isolate(boolean isolated) {
    input = cutOff.isolate(isolated) ? null : input;
  }

  /** Follows an election, and returns the owned IPs that must wait for their rules. */
  public Set<ServiceIp> elected(
      Assignment next,
      SortedMap<String, NodeFacts> known,
      boolean stopping,
      long nowNanos,
      StepEffects out) {
    if (!used) {
      return Set.of();
    }
    NodeFacts self = known.get(node);
    var now =
        new Input(
            next.election(),
            members.revision(),
            health.revision(),
            balancing.inputs(),
            self != null && self.settled(),
            stopping || ownReport.isRestarting());
    if (forwarding.isClaiming() && Instants.hasCome(afterwardsNanos, nowNanos)) {
      afterwardsNanos = nowNanos + AFTERWARDS_NANOS;
    }
    boolean due = !now.equals(input) || Instants.hasCome(updateNanos, nowNanos);
    long announcedNanos = step.viewNanos() + Balancing.ANNOUNCING_NANOS;
    boolean mayWait = !now.leaving && !Instants.hasCome(announcedNanos, nowNanos);
    if (due && mayWait && balancing.gainsOnlyServed(assignment, next, drained)) {
      updateNanos = announcedNanos;
    } else if (due) {
      input = now;
      assignment = next;
      facts = known;
      update(now.settled, stopping, nowNanos, out);
    }
    forwarding.sendIfDue(nowNanos, out);
    if (Instants.hasCome(afterwardsNanos, nowNanos)) {
      afterwardsNanos = forwarding.isClaiming() ? nowNanos + AFTERWARDS_NANOS : Instants.NEVER;
      hosts.update(report, support, status.draining().keySet(), this::isFailing, nowNanos, out);
      prepareResets(nowNanos, out);
      summarize(nowNanos);
      memory.due(report, null).forEach(out::send);
    }
    paths.advance(report, peers.live(), undrained, nowNanos, out);
    balancing.advance(forwarding.isClaiming(), forwarding.balancedNanos(), nowNanos, out);
    return forwarding.gate.waiting();
  }

  private void followPeers(long nowNanos) {
    if (recalled != null) {
      peers.recall(recalled, ips.values(), forwarding.lifetimeNanos(), nowNanos);
      drains.recall(recalled.drainsSinceNanos());
      recalled = null;
    }
    peers.read(ips.values(), report, forwarding.lifetimeNanos(), nowNanos);
    peers.forgetDisabled(this::isSettled);
    updateNanos = cutOff.update(members.others().isEmpty(), nowNanos);
    updateNanos = Instants.earlier(updateNanos, peers.expire(silence, nowNanos));
  }

  private void update(boolean settled, boolean stopping, long nowNanos, StepEffects out) {
    followPeers(nowNanos);
    Set<ServiceIp> before = serving;
    serving = served();
    Predicate<KeptIp> holds = it -> before.contains(it.ip()) || drains.all().containsKey(it.ip());
    serving.addAll(
        balancing.choose(facts, serving, holds, it -> wasHeldHere(it, nowNanos), nowNanos));
    updateNanos = Instants.earlier(updateNanos, balancing.chooseNanos());
    routesChanged = false;
    undrained = new HashSet<>(serving);
    ips.values().stream()
        .filter(it -> it.rule().drains() && !isSick(it))
        .forEach(it -> undrained.remove(it.ip()));
    serving.retainAll(ips.keySet());
    beginDrains(before, nowNanos, out);
    Set<ServiceIp> joining = new HashSet<>(serving);
    joining.removeAll(before);
    if (!ready && settled) {
      ready = true;
      Optional.ofNullable(peers.predecessor()).ifPresent(it -> ranks.inherit(it, nowNanos));
      joining.addAll(drains.all().keySet());
      // Clients may still send here, as they did under the previous speaker.
      drained.stream().filter(this::isVacantButHeld).forEach(ip -> drains.linger(ip, nowNanos));
    }
    drains.review(ips, ip -> obstacle(ip, nowNanos), nowNanos, out);
    endLingering(nowNanos);
    if (!drains.all().equals(status.draining())) {
      status =
          new ConnectionStatus(
              Collections.unmodifiableSortedMap(new TreeMap<>(drains.all())),
              status.peers(),
              status.absent(),
              coverage());
    }
    kept = new HashSet<>(drains.all().keySet());
    kept.addAll(balancing.served());
    // Until it is ready, a speaker leaves its predecessor's rules alone, and counts as absent.
    if (ready) {
      forward(joining, nowNanos);
    } else {
      findInheritable(nowNanos);
    }
    describe(stopping);
    updateNanos = Instants.earlier(updateNanos, drains.deadlineNanos());
    afterwardsNanos = Instants.earlier(afterwardsNanos, nowNanos + AFTERWARDS_NANOS);
  }

  private void describe(boolean stopping) {
    report = ownReport.build(support, ready, stopping);
    field.set(report);
    balancing.describe(report);
  }

  private void endLingering(long nowNanos) {
    // A stalled peer cannot take this node out of its ring.
    drains.lingerWhile(ip -> isVacantButHeld(ip) || peers.isAnyStalled(), nowNanos);
    drains.expire(nowNanos);
  }

  private boolean isVacantButHeld(ServiceIp address) {
    KeptIp ip = ips.get(address);
    return assignment.services().apply(address) != null
        && !assignment.owners().containsKey(address)
        && (peers.isHeld(address) || (ip != null && peers.isHeldByAbsent(ip)));
  }

  private boolean isSettled(String peer) {
    NodeFacts member = facts.get(peer);
    return member != null && member.settled();
  }

  private void findInheritable(long nowNanos) {
    if (nowNanos - step.viewNanos() < REPORTS_NANOS) {
      inheritable = drained;
      updateNanos = Instants.earlier(updateNanos, step.viewNanos() + REPORTS_NANOS);
    } else {
      inheritable = ipsWhere(ip -> wasHeldHere(ip, nowNanos));
    }
  }

  private Set<ServiceIp> ipsWhere(Predicate<KeptIp> test) {
    return ips.values().stream().filter(test).map(KeptIp::ip).collect(Collectors.toSet());
  }

  private boolean wasHeldHere(KeptIp ip, long nowNanos) {
    return inherited.has(ip) || peers.wasHeldHere(ip, nowNanos);
  }

  private Set<ServiceIp> served() {
    Set<ServiceIp> served = new HashSet<>(assignment.owned().keySet());
    routes.stream().filter(BgpStatus.Route::isAnnounced).forEach(route -> served.add(route.ip()));

    return served;
  }

  private boolean isForwarded(KeptIp ip) {
    return support.forwards() && ip.rule().drains();
  }

  private void beginDrains(Set<ServiceIp> before, long nowNanos, StepEffects out) {

    List<KeptIp> lost = new ArrayList<>();
    for (KeptIp ip : ips.values()) {
      boolean held =
          before.contains(ip.ip())
              || (!ready && wasHeldHere(ip, nowNanos) && !drains.passesOn(ip.ip()));
      if (held && isForwarded(ip) && !serving.contains(ip.ip())) {
        if (isSick(ip)) {
          drains.linger(ip.ip(), nowNanos);
        } else {
          lost.add(ip);
        }
      }
    }
    drains.begin(lost, !ready, nowNanos, out);
  }

  /* A server that stops gracefully fails its checks, so they end no drain that has connections. */
  private boolean isSick(KeptIp ip) {
    boolean waits = ip.isActiveActive() || drains.all().containsKey(ip.ip());
    return ready
        && (!ip.rule().hasBackend() || (isFailing(ip.ip()) && (!waits || drains.isIdle(ip.ip()))));
  }

  private boolean isFailing(ServiceIp address) {
    KeptIp ip = ips.get(address);
    return ip != null
        && health.isDown(ip.rule().service())
        && (!ip.isActiveActive() || balancing.isOfferedByPeer(ip));
  }

  private LocalDrains.@Nullable End obstacle(KeptIp ip, long nowNanos) {
    if (serving.contains(ip.ip())) {
      return LocalDrains.End.RETURNED;
    }
    if (!support.forwards()) {
      return LocalDrains.End.DISABLED;
    }
    if (isSick(ip)) {
      return LocalDrains.End.UNHEALTHY;
    }
    var reach = new Reachability(node, members, peers, support, assignment, facts);
    boolean tail = peers.isTailOfAbsent(ip, silence, forwarding.lifetimeNanos(), nowNanos);
    boolean unreachable = ready && reach.isUnreachable(ip, tail, cutOff.isSeparated());
    return drains.isCutOff(ip.ip(), unreachable, reach.mayClaimLate(ip), nowNanos)
        ? LocalDrains.End.UNREACHABLE
        : null;
  }

  private void forward(Set<ServiceIp> joining, long nowNanos) {
    rings =
        builder.build(
            ips.values().stream().filter(this::isForwarded).toList(), serving, support, nowNanos);
    if (!inherited.stays(joining, peers.isAnyUnknown(), nowNanos)) {
      forwarding.set(rings.rules, joining, ip -> peers.hasLostHost(ip, silence), nowNanos);
    }
    updateNanos = Instants.earlier(updateNanos, builder.deadlineNanos());
    updateNanos = Instants.earlier(updateNanos, inherited.deadlineNanos());
  }

  private void prepareResets(long nowNanos, StepEffects out) {
    List<KeptIp> kept =
        ips.values().stream().filter(it -> support.resets() && it.rule().reset()).toList();
    var state =
        new ResetRequests.State(
            kept,
            serving,
            drains.all().keySet(),
            assignment,
            routes,
            facts.keySet(),
            step.hasLease());
    resets.replicate(replicas.of(kept.stream().filter(state::holds).toList(), facts), out);
    if (ready) {
      updateNanos = Instants.earlier(updateNanos, resets.follow(state, nowNanos, out));
    }
  }

  private void summarize(long nowNanos) {
    var others = new OtherHolders(ips.values(), peers, this::isSettled);
    status = new ConnectionStatus(status.draining(), others.draining, others.absent, coverage());
    problems = new ArrayList<>();
    boolean able = !drained.isEmpty() && support.forwards();
    long next = paths.unable.report(it -> able && isSettled(it), peers.live(), nowNanos, problems);
    updateNanos = Instants.earlier(updateNanos, next);
    problems.addAll(ConnectionProblems.ofLimits(able ? rings : null, report, field.keysMax()));
    Supplier<Set<String>> heirs =
        () -> replicas.heirsOf(serving.stream().map(ips::get).toList(), facts);
    problems.addAll(ConnectionProblems.ofSegments(peers, support, heirs, rings));
  }

  private ConnectionStatus.@Nullable Coverage coverage() {
    return drained.isEmpty()
        ? null
        : new ConnectionStatus.Coverage(undrained.size(), drains.broken());
  }

  /** Takes the routes that this step proposes; the next step follows them. */
  public void routed(List<BgpStatus.Route> next, long nowNanos) {
    routes = next;
    routesChanged = used;
    updateNanos = used ? nowNanos : updateNanos;
  }

  /** Ends a step: provides for a stop, and delays messages behind a claim. */
  public void complete(long nowNanos, StepEffects out) {
    if (used && out.stop() != null) {
      if (out.stop() instanceof Effect.Leave) {
        out.first(forwarding.beforeStop(ips.values().stream().filter(this::isHeld).toList()));
      }
      out.first(memory.due(report, nowNanos));
    }
    forwarding.gate.delayMessages(out);
  }

  /** Emits the proposed routes when their rules apply. */
  public void releaseRoutes(StepEffects out) {
    routeGate.release(drained, routesChanged || !forwarding.gate.waiting().isEmpty(), out);
  }

  private boolean isHeld(KeptIp ip) {
    return drains.all().containsKey(ip.ip()) || (isForwarded(ip) && serving.contains(ip.ip()));
  }

  /** Returns the IPs that this host serves without owning them, and so needs the addresses of. */
  public Set<ServiceIp> kept() {
    return kept;
  }

  public Shares shares() {
    return balancing.shares();
  }

  /** Whether nothing is known that would break connections in a move. */
  public boolean keepsConnections() {
    return (!inspected || support.forwards()) && !paths.status().hasFailed() && peers.allForward();
  }

  public Map<ServiceIp, BalanceStatus> balance() {
    return balancing.statuses();
  }

  /** Returns the IPs whose other holders this speaker does not know yet. */
  public Set<ServiceIp> unjoined() {
    return ready ? Set.of() : drained;
  }

  /** Returns the IPs that a starting speaker may find its host still draining. */
  public Set<ServiceIp> inheritable() {
    return ready ? Set.of() : inheritable;
  }

  @Override
  public int reservedBytes() {
    return Stream.of(paths.field(), balancing.field())
        .mapToInt(it -> it == null ? 0 : it.size())
        .sum();
  }

  /** Fits the field into half of {@code room} bytes, and returns the room that remains. */
  @Override
  public int fit(int room) {
    return field.fit(room);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.CONNECTIONS, field.bytes());
    sink.accept(FieldCodec.PATHS, paths.field());
    sink.accept(FieldCodec.OFFERS, balancing.field());
  }

  public ConnectionStatus status() {
    return status;
  }

  public PathTests paths() {
    return paths;
  }

  @Override
  public List<Problem> problems() {
    List<Problem> all = new ArrayList<>(problems);
    all.addAll(paths.status().problems());
    all.addAll(balancing.problems());
    return all;
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(forwarding.deadlineNanos(), reviewsDeadlineNanos());
  }

  /** Returns the next deadline that is not a renewal of the rules. */
  private long reviewsDeadlineNanos() {
    long own = Instants.earlier(Instants.earlier(updateNanos, afterwardsNanos), supportNanos);
    return Instants.earlier(
        own, Instants.earlier(balancing.deadlineNanos(), paths.deadlineNanos()));
  }
}
