package dev.starling.core.connections;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.pathtest.PathTests;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.connections.ring.Forwarding;
import dev.starling.core.connections.ring.HostWatch;
import dev.starling.core.connections.ring.InheritedRing;
import dev.starling.core.connections.ring.MemoryRequests;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.ReportField;
import dev.starling.core.connections.ring.Rings;
import dev.starling.core.connections.ring.RouteGate;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.damping.Shares;
import dev.starling.core.ownership.placement.LocalHealth;
import dev.starling.core.step.FeatureValues;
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
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of the speaker that keeps TCP connections open when an IP moves. It follows the election
 * and never changes it, although it may delay a claim.
 *
 * <p>Suppose that an IP moves from n1 to n2 during a download. n2's kernel does not know the
 * download, and would answer its next packet with a reset. So n1 <i>drains</i>: it keeps the
 * address and serves its old connections. n2 gets a kernel rule that passes unknown packets to n1,
 * and announces the IP only once that rule applies. With more such <i>holders</i>, the rules form a
 * <i>ring</i>. If n1 dies instead, n2 has n1's clients woken, so that they reconnect. See
 * ConnectionsSimTest and RingSimTest.
 *
 * <p>This class decides when each piece of that work runs, and in which order:
 *
 * <ol>
 *   <li>At once, if an input has changed: {@link PeerHolders} reads what the peers hold, {@link
 *       OwnHoldings} decides what this node holds, {@link RingBuilder} computes the rules, and
 *       {@link CarrierReporter} the report to the peers.
 *   <li>20 ms later, and not while a claim waits: the probes of hosts, the resets, the status and
 *       the stored file. No announcement depends on these, and they would lengthen a failover.
 *   <li>In each full step: the path tests and the {@link FlowDivider}, which have their own timers.
 * </ol>
 */
public final class Connections implements RoutinePart, FieldSource {
  /** What no announcement depends on waits for a later step. */
  private static final long AFTERWARDS_NANOS = 20_000_000L;

  /** The first announcements of 1,000 IPs take this long. */
  private static final long ANNOUNCING_NANOS = 120_000_000L;

  private static final int MANY_IPS = 100;

  /** The inputs that come from other parts. While they stay equal, the rules do too. */
  private record Input(
      long election, long members, long health, Object divider, boolean settled, boolean leaving) {}

  private final StepContext step;
  private final LocalHealth health;
  private final RingState ring;
  private final PeerHolders peers;
  private final Forwarding forwarding;
  private final OwnHoldings own;
  private final RingBuilder builder;
  private final CarrierReporter reporter;
  private final HostWatch hosts;
  private final ResetRequests resets;
  private final MemoryRequests memory;
  private final ConnectionStatusWriter summary;
  private final PathTests paths;
  private final RouteGate routeGate = new RouteGate();
  private final ReportField field = new ReportField();
  private FlowDivider divider = new FlowDivider() {};

  /** The inputs of the last update; null if an event calls for a new one. */
  private @Nullable Input input;

  private ElectedState elected = ElectedState.NONE;
  private List<BgpStatus.Route> routes = List.of();
  private @Nullable Rings rings;
  private @Nullable HolderReport report;

  /** What the previous speaker has stored, until the first update has read it. */
  private @Nullable RingMemory recalled;

  private boolean planned;

  /** Whether any plan so far has kept connections. Until then this part costs nothing. */
  private boolean used;

  /** Whether the kernel's edge has said what this host can do. */
  private boolean inspected;

  /** Whether a step has proposed routes that the rules do not follow yet. */
  private boolean routesChanged;

  /** When a starting speaker stops waiting to be {@link #inspected}. */
  private long supportNanos = Instants.NEVER;

  private long updateNanos = Instants.NEVER;
  private long afterwardsNanos = Instants.NEVER;

  public Connections(StepContext step, MemberTable members, OwnerTable table, LocalHealth health) {
    this.step = step;
    this.health = health;
    ring = RingState.start(step, members);
    peers = ring.peers();
    forwarding = ring.forwarding();
    own = new OwnHoldings(ring, health, () -> divider);
    builder = new RingBuilder(ring);
    reporter = new CarrierReporter(step, ring, own);
    hosts = new HostWatch(peers, ring.silence());
    var wakers = new WakerChoice(ring.node(), members, table, peers);
    resets = new ResetRequests(step, ring, own, wakers);
    memory = new MemoryRequests(ring.node(), peers, ring.drains());
    summary = new ConnectionStatusWriter(ring, own, wakers);
    paths = new PathTests(ring.node(), members);
  }

  /** Lets nodes other than the owner take new flows. Call it before the first step. */
  public void divideFlowsWith(FlowDivider feature) {
    divider = feature;
  }

  @Override
  public void subscribe(Subscriptions on) {
    forwarding.subscribe(on);
    ring.cutOff().subscribe(on);
    peers.subscribe(on);
    paths.subscribe(on);
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
    on.change(Event.ViewInstalled.class, (_, _, _) -> requireUpdate());
    on.change(Event.DrainRequested.class, (_, _, _) -> requireUpdate());
    on.change(Event.SessionsChanged.class, (_, _, _) -> requireUpdate());
    on.change(Event.LeaseChanged.class, (_, _, _) -> leaseChanged());
    on.change(Event.RestartRequested.class, (_, _, _) -> reporter.beginRestart());
    on.report(Event.KernelReported.class, (it, now, _) -> reported(it.report(), now));
    on.report(Event.HostsProbed.class, (_, now, _) -> probed(now));
  }

  private boolean probed(long nowNanos) {
    boolean changed = ring.silence().probed(nowNanos);
    if (changed) {
      requireUpdate();
    }
    return changed;
  }

  private void requireUpdate() {
    input = null;
  }

  /** The lease matters only to the clients of a node that has left the group or an IP. */
  private void leaseChanged() {
    if (!peers.absent().isEmpty() || !resets.isIdle()) {
      requireUpdate();
    }
  }

  private void plan(Event.PlanChanged changed, long nowNanos) {
    own.plan(KeptIp.of(changed.connections(), changed.addresses().keySet()));
    used |= !own.ips().isEmpty();
    if (!planned && !inspected && !own.drainable().isEmpty()) {
      supportNanos = nowNanos + PeerWait.LIMIT_NANOS;
    }
    planned = true;
    forwarding.outlast(own.ips().values());
    divider.plan(changed, own.ips().values());
    requireUpdate();
  }

  /** Returns false for the confirmation of a request, which {@link Forwarding} judges. */
  private boolean reported(KernelReport news, long nowNanos) {
    paths.reported(news, nowNanos);
    if (divider.reported(news, nowNanos)) {
      requireUpdate();
    }
    switch (news) {
      case KernelReport.Inherited(var found) -> ring.inherited().inherit(found);
      case KernelReport.Recalled(var stored) -> {
        recalled = stored;
        requireUpdate();
      }
      case KernelReport.Support next -> {
        own.setSupport(next);
        inspected = true;
        supportNanos = Instants.NEVER;
        requireUpdate();
      }
      case KernelReport.Counted(var connections) -> {
        ring.drains().counted(connections, own.isReady(), nowNanos);
        requireUpdate();
      }
      default -> {}
    }
    return !(news instanceof KernelReport.Applied);
  }

  @Override
  public void begin(long nowNanos) {
    forwarding.gate.expire(nowNanos);
    supportNanos = Instants.hasCome(supportNanos, nowNanos) ? Instants.NEVER : supportNanos;
  }

  /** Renews the forwarding rules. Any other work that is due needs a full step. */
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

  /**
   * Whether a starting speaker must not claim yet. Until it knows its cards it has no rule, and
   * would reset the connections of the IP's last owner ({@code
   * ConnectionsSimTest.aSpeakerThatStartsClaimsNothingBeforeItCanForward}).
   */
  public boolean delaysCandidacy() {
    return supportNanos != Instants.NEVER || divider.delaysCandidacy();
  }

  /** Sets whether this node reaches no neighbour, so that a peer's silence proves nothing. */
  public void isolate(boolean isolated) {
    if (ring.cutOff().isolate(isolated)) {
      requireUpdate();
    }
  }

  /** Follows an election, and returns the owned IPs that must wait for their rules. */
  public Set<ServiceIp> elected(
      Assignment assignment,
      SortedMap<String, NodeFacts> facts,
      boolean stopping,
      long nowNanos,
      StepEffects out) {
    if (!used) {
      return Set.of();
    }
    if (forwarding.isClaiming() && Instants.hasCome(afterwardsNanos, nowNanos)) {
      afterwardsNanos = nowNanos + AFTERWARDS_NANOS;
    }
    updateIfDue(new ElectedState(assignment, facts), stopping, nowNanos, out);
    forwarding.sendIfDue(nowNanos, out);
    if (Instants.hasCome(afterwardsNanos, nowNanos)) {
      afterwardsNanos = forwarding.isClaiming() ? nowNanos + AFTERWARDS_NANOS : Instants.NEVER;
      catchUp(nowNanos, out);
    }
    paths.advance(report, peers.live(), own.undrained(), nowNanos, out);
    divider.advance(forwarding.isClaiming(), forwarding.activeActiveNanos(), nowNanos, out);
    return forwarding.gate.waiting();
  }

  private void updateIfDue(ElectedState next, boolean stopping, long nowNanos, StepEffects out) {
    var now =
        new Input(
            next.assignment().election(),
            ring.members().revision(),
            health.revision(),
            divider.inputs(),
            next.isSettled(ring.node()),
            stopping || reporter.isRestarting());
    if (now.equals(input) && !Instants.hasCome(updateNanos, nowNanos)) {
      return;
    }
    long announcedNanos = step.viewNanos() + ANNOUNCING_NANOS;
    boolean mayWait = !now.leaving && !Instants.hasCome(announcedNanos, nowNanos);
    if (mayWait && gainsOnlyServed(next.assignment())) {
      updateNanos = announcedNanos;
    } else {
      input = now;
      elected = next;
      update(stopping, nowNanos, out);
    }
  }

  /**
   * Whether an election only adds IPs that need no new rule. Say that n1 dies, and n2 wins 1,000
   * IPs whose flows it shares already. n2 is in all their rings, so it announces first; computing
   * the rules again would only lengthen the failover.
   */
  private boolean gainsOnlyServed(Assignment next) {
    Set<ServiceIp> before = elected.assignment().served().keySet();
    Set<ServiceIp> owned = next.served().keySet();
    Set<ServiceIp> served = divider.served();
    return served.size() >= MANY_IPS
        && owned.size() > before.size()
        && owned.containsAll(before)
        && owned.stream()
            .allMatch(
                ip -> served.contains(ip) || !own.drainable().contains(ip) || before.contains(ip));
  }

  /** Brings the holders, the rules and this node's report up to date. */
  private void update(boolean stopping, long nowNanos, StepEffects out) {
    updateNanos = Instants.NEVER;
    routesChanged = false;
    followPeers(nowNanos);
    updateBy(own.follow(elected, routes, nowNanos, out));
    summary.followDrains();
    // Until it is ready, a speaker leaves its predecessor's rules alone, and counts as absent.
    if (own.isReady()) {
      forward(nowNanos);
    } else {
      updateBy(own.findInheritable(step.viewNanos(), nowNanos));
    }
    report = reporter.build(stopping);
    field.set(report);
    divider.describe(report);
    updateBy(ring.drains().deadlineNanos());
    afterwardsNanos = Instants.earlier(afterwardsNanos, nowNanos + AFTERWARDS_NANOS);
  }

  private void updateBy(long dueNanos) {
    updateNanos = Instants.earlier(updateNanos, dueNanos);
  }

  private void followPeers(long nowNanos) {
    Collection<KeptIp> ips = own.ips().values();
    if (recalled != null) {
      peers.recall(recalled, ips, forwarding.lifetimeNanos(), nowNanos);
      ring.drains().recall(recalled.drainsSinceNanos());
      recalled = null;
    }
    peers.read(ips, report, forwarding.lifetimeNanos(), nowNanos);
    peers.forgetDisabled(elected::isSettled);
    updateBy(ring.cutOff().update(ring.members().others().isEmpty(), nowNanos));
    updateBy(peers.expire(ring.silence(), nowNanos));
  }

  private void forward(long nowNanos) {
    List<KeptIp> forwarded = own.ips().values().stream().filter(own::isForwarded).toList();
    Set<ServiceIp> prepared = elected.assignment().prepared();
    rings = builder.build(forwarded, own.serving(), prepared, own.support(), nowNanos);
    InheritedRing inherited = ring.inherited();
    inherited.review(own.joining(), peers.isAnyUnknown(), nowNanos);
    if (!inherited.stays()) {
      forwarding.set(
          rings,
          own.joining(),
          ip -> !elected.assignment().owned().containsKey(ip) && prepared.contains(ip),
          ip -> peers.hasLostHost(ip, ring.silence()),
          nowNanos);
    }
    updateBy(builder.deadlineNanos());
    updateBy(inherited.deadlineNanos());
  }

  /** Does the work that has waited for the announcements. */
  private void catchUp(long nowNanos, StepEffects out) {
    hosts.update(report, own.support(), status().draining().keySet(), own::isFailing, out);
    updateBy(resets.update(elected, routes, nowNanos, out));
    updateBy(summary.update(elected, rings, report, field.keysMax(), nowNanos));
    memory.takeChange(report).forEach(out::send);
  }

  /** Sets the IPs that no client can reach here yet, so that a prompt would have no effect. */
  public void withhold(Set<ServiceIp> unserved, long nowNanos) {
    if (resets.withhold(unserved) && used) {
      updateBy(nowNanos);
    }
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
        out.first(forwarding.beforeStop(own.held()));
      }
      out.first(memory.takeLast(report, nowNanos));
    }
    forwarding.gate.delayMessages(out);
  }

  /** Emits the proposed routes when their rules apply. */
  public void releaseRoutes(StepEffects out) {
    boolean rulesPending = routesChanged || !forwarding.gate.waiting().isEmpty();
    routeGate.release(own.drainable(), rulesPending, out);
  }

  /** Whether the kernel has yet to apply the latest rules. */
  public boolean awaitsRules() {
    return forwarding.gate.isPending();
  }

  /** Returns the IPs that this host serves without owning them, and so needs the addresses of. */
  public Set<ServiceIp> kept() {
    return own.kept();
  }

  /** Returns who takes new flows of the IPs that several nodes serve. */
  public Shares shares() {
    return divider.shares();
  }

  /** Whether nothing is known that would break connections in a move. */
  public boolean keepsConnections() {
    return (!inspected || own.support().forwards())
        && !paths.status().hasFailed()
        && peers.allForward();
  }

  /** Returns the IPs whose other holders this speaker does not know yet. */
  public Set<ServiceIp> unjoined() {
    return own.isReady() ? Set.of() : own.drainable();
  }

  /** Returns the IPs that a starting speaker may find its host still draining. */
  public Set<ServiceIp> inheritable() {
    return own.inheritable();
  }

  /** Counts all fields but the report, which takes the room that is left. */
  @Override
  public int reservedBytes() {
    int[] bytes = {0};
    fixedFields((_, each) -> bytes[0] += each == null ? 0 : each.size());
    return bytes[0];
  }

  /** Fits the report into half of {@code room} bytes, and returns the room that remains. */
  @Override
  public int fit(int room) {
    return field.fit(room);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.CONNECTIONS, field.bytes());
    fixedFields(sink);
  }

  private void fixedFields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.PATHS, paths.field());
    divider.fields(sink);
  }

  public ConnectionStatus status() {
    return summary.status();
  }

  public PeerHolders peers() {
    return peers;
  }

  public PathTests paths() {
    return paths;
  }

  @Override
  public List<Problem> problems() {
    List<Problem> all = new ArrayList<>(summary.problems());
    all.addAll(paths.status().problems());
    all.addAll(divider.problems());
    return all;
  }

  @Override
  public FeatureValues addStatus(FeatureValues status) {
    return divider.addStatus(status);
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(forwarding.deadlineNanos(), reviewsDeadlineNanos());
  }

  /** Returns the next deadline that is not a renewal of the rules. */
  private long reviewsDeadlineNanos() {
    long ownNanos = Instants.earlier(Instants.earlier(updateNanos, afterwardsNanos), supportNanos);
    return Instants.earlier(
        ownNanos, Instants.earlier(divider.deadlineNanos(), paths.deadlineNanos()));
  }
}
