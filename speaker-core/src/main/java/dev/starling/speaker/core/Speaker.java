package dev.starling.speaker.core;

import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.speaker.core.address.HostAddresses;
import dev.starling.speaker.core.bgp.BgpAdvertiser;
import dev.starling.speaker.core.bgp.PlanSummary;
import dev.starling.speaker.core.bgp.plan.BgpPlan;
import dev.starling.speaker.core.cluster.DescriptionExchange;
import dev.starling.speaker.core.cluster.DrainState;
import dev.starling.speaker.core.cluster.IsolationDetector;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.cluster.MergeHoldDown;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.cluster.QuorumTracker;
import dev.starling.speaker.core.cluster.Settling;
import dev.starling.speaker.core.cluster.UniqueGuard;
import dev.starling.speaker.core.connections.Connections;
import dev.starling.speaker.core.damping.FailbackDamping;
import dev.starling.speaker.core.explain.ElectionSnapshot;
import dev.starling.speaker.core.l2.L2Advertiser;
import dev.starling.speaker.core.l2.LinkTable;
import dev.starling.speaker.core.l2.OwnerProbe;
import dev.starling.speaker.core.linkcheck.LinkChecks;
import dev.starling.speaker.core.ownership.Advertiser;
import dev.starling.speaker.core.ownership.Assignment;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.ownership.OwnershipReconciler;
import dev.starling.speaker.core.placement.Placement;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.core.restart.ProxyAdvertiser;
import dev.starling.speaker.core.restart.RestartGrace;
import dev.starling.speaker.core.servicelist.ServiceLists;
import dev.starling.speaker.core.spread.EvenSpread;
import dev.starling.speaker.core.stale.StalePlans;
import dev.starling.speaker.core.stall.StallGrace;
import dev.starling.speaker.core.time.Instants;
import dev.starling.speaker.core.time.ListeningClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/*
 * Effects are ordered: answer tables, announcements, messages, notes. So a speaker releases an
 * IP before it informs its peers, and announces a claim before it acknowledges anything.
 */

/**
 * Decides which service IPs this speaker answers for, and what it says to the others, to the
 * segment and to people. Reads no clock and does no I/O: an event goes in, effects come out. Not
 * thread-safe.
 */
public final class Speaker {
  /** How long a new view may lack descriptions before those members are taken for unknown. */
  private static final long DESCRIBE_NANOS = 500_000_000L;

  /**
   * How long a speaker waits for others.
   *
   * @param settleNanos at the start, if nobody is heard
   * @param leaseNanos how long a permit lasts at most after its holder was heard last
   */
  public record Patience(long settleNanos, long leaseNanos) {}

  private final String node;
  private final MemberTable memberTable;
  private final QuorumTracker quorums;
  private final LocalMemberState own = new LocalMemberState();
  private final DescriptionExchange exchange;
  private final Settling settling;
  private final UniqueGuard guard;
  private final MergeHoldDown holdDown = new MergeHoldDown();
  private final IsolationDetector isolation = new IsolationDetector();
  private final DrainState drainState = new DrainState();
  private final OwnershipReconciler ownership;
  private final L2Advertiser l2;
  private final BgpAdvertiser bgp;
  private final List<Advertiser> advertisers;
  private final LinkChecks linkChecks;
  private final ServiceLists serviceLists;
  private final Placement placement;
  private final EvenSpread spread;
  private final HostAddresses addresses;
  private final RestartGrace restarts;
  private final StallGrace stalls;
  private final FailbackDamping damping;
  private final StalePlans stale;
  private final Connections connections;
  private final StateClock clock;
  private final DescriptionFields fields;
  private final MembershipChanges membership;
  private final Connectivity connectivity;
  private final Continuity continuity;
  private final Handover handover;
  private final List<Part> parts = new ArrayList<>();
  private final ListeningClock listening = new ListeningClock();
  private final LinkTable links = new LinkTable();
  private final OwnerTable table = new OwnerTable();

  private @Nullable Plan plan;
  private @Nullable Owners owners;
  private Note.@Nullable ConfigurationApplied lastApplied;
  private boolean viewIsNew;
  private boolean awaitsReports;

  /**
   * A speaker that knows nothing yet.
   *
   * @param self its life in the group
   * @param node its node's name
   * @param seed for the jitter of announcements
   */
  public Speaker(MemberId self, String node, Patience patience, long seed, long nowNanos) {
    this(self, node, patience, new Observers(Integer.MAX_VALUE), seed, nowNanos);
  }

  /** The same for a group whose members need not all observe one another. */
  @Internal
  public Speaker(
      MemberId self,
      String node,
      Patience patience,
      Observers observers,
      long seed,
      long nowNanos) {
    this.node = node;
    long lease = patience.leaseNanos();
    memberTable = new MemberTable(self, node);
    guard = new UniqueGuard(self, memberTable, lease, observers);
    exchange = new DescriptionExchange(self, memberTable, own);
    exchange.withholdFrom(guard::holdsBack);
    placement = new Placement(node, memberTable, exchange);
    addresses = new HostAddresses(node, lease, placement.health(), links::hasLostCard);
    settling = new Settling(patience.settleNanos());
    l2 = new L2Advertiser(node, memberTable, links, listening, seed);
    bgp = new BgpAdvertiser(memberTable, exchange, placement.health());
    linkChecks = new LinkChecks(node, memberTable, table);
    var shared = new RestartGrace.Parts(memberTable, drainState, linkChecks, placement, listening);
    restarts = new RestartGrace(node, lease, shared, table, bgp::keptRoutesOf);
    bgp.restartsBy(restarts::isAwaited);
    stalls = new StallGrace(node, lease, shared, links, table, guard, restarts);
    var proxies = new ProxyAdvertiser(node, restarts, links, listening, stalls::heldIps);
    advertisers = List.of(stalls, proxies, l2, bgp);
    var probe = new OwnerProbe(node, table, links);
    continuity = new Continuity(node, memberTable, own, isolation, placement, probe, lease);
    ownership = new OwnershipReconciler(node, lease, table, advertisers);
    spread = new EvenSpread(node, memberTable, own, placement, ownership, restarts);
    damping = new FailbackDamping(node, memberTable, own, table, placement, restarts::isRestarting);
    serviceLists = new ServiceLists(node, memberTable, ownership.table());
    stale = new StalePlans(node, memberTable, exchange, ownership);
    connections = new Connections(node, memberTable, table, placement.health());
    quorums = new QuorumTracker(memberTable, own, isolation, holdDown, lease);
    clock = new StateClock(nowNanos);
    fields =
        new DescriptionFields(
            linkChecks,
            serviceLists,
            placement,
            bgp,
            restarts,
            stalls,
            damping,
            stale,
            connections,
            continuity.headStart);
    membership =
        new MembershipChanges(
            memberTable,
            quorums,
            own,
            settling,
            holdDown,
            isolation,
            listening,
            restarts,
            stalls,
            continuity,
            ownership);
    connectivity =
        new Connectivity(
            memberTable, quorums, links, linkChecks, isolation, bgp, restarts, listening);
    handover = new Handover(memberTable, own, exchange, drainState, restarts, table);
    registerParts();
  }

  /**
   * Each step passes the event to all parts in this order, and then advances them in this order.
   */
  private void registerParts() {
    Collections.addAll(
        parts,
        Part.due(holdDown::deadlineNanos).advances((now, _) -> holdDown.update(now)),
        Part.UNTIMED.handles(restarts::handle).advances(this::followRestarts),
        Part.due(guard::deadlineNanos)
            .handles((event, now, _) -> guard.handle(event, now))
            .advances((now, _) -> guard.update(now)),
        Part.due(stale::deadlineNanos).handles((event, now, _) -> stale.handle(event, now)),
        Part.due(damping::deadlineNanos).handles((event, now, _) -> damping.handle(event, now)),
        // This installs views, so the parts above still see the previous members.
        Part.UNTIMED.handles(this::handle),
        Part.due(placement::deadlineNanos).handles((event, now, _) -> placement.handle(event, now)),
        Part.due(placement.challenges()::deadlineNanos).advances(placement::compareHealth),
        Part.due(addresses::deadlineNanos).handles((event, now, _) -> addresses.handle(event, now)),
        Part.due(connections::deadlineNanos)
            .handles((event, now, _) -> connections.handle(event, now)),
        Part.due(() -> listening.when(linkChecks.deadlineNanos()))
            .handles((event, now, _) -> connectivity.handle(event, now))
            .advances(this::checkLinks),
        Part.due(() -> listening.when(isolation.deadlineNanos()))
            .advances(connectivity::checkIsolation),
        Part.due(continuity::deadlineNanos)
            .handles((event, now, _) -> continuity.handle(event, now))
            .advances(this::followOwners),
        Part.due(serviceLists::deadlineNanos).advances((now, _) -> compareServices(now)),
        Part.due(settling::deadlineNanos).advances(this::describe),
        Part.due(spread::deadlineNanos)
            .handles((event, _, _) -> spread.handle(event))
            .advances((now, _) -> spread.advance(() -> isCalm(now), now)),
        Part.due(this::electionDeadlineNanos).advances(this::elect),
        Part.due(own::deadlineNanos).advances(this::describeOutcome),
        Part.due(drainState::deadlineNanos).advances(handover::finish),
        Part.UNTIMED.advances(this::reportState));
    advertisers.forEach(advertiser -> parts.add(Part.of(advertiser)));
  }

  /** Takes in one event, and returns what to do about it, in this order. */
  public List<Effect> step(Event event, long nowNanos) {
    StepEffects out = new StepEffects();
    for (Part part : parts) {
      part.handler().handle(event, nowNanos, out);
    }
    if (isRunning()) {
      for (Part part : parts) {
        part.stage().advance(nowNanos, out);
      }
    } else if (!drainState.hasLeft()) {
      handover.leaveIfAsked(nowNanos, out);
    }
    List<Effect> effects = connections.finish(out.all(), nowNanos);
    effects = connections.delayRoutes(addresses.finish(effects, nowNanos));
    return guard.finish(effects, ownership.ownsUnique());
  }

  /** The last steps and their effects took so long, in which no answer could be taken in. */
  public void worked(long nanos) {
    listening.worked(nanos);
  }

  /** Events wait long or are dropped, so the open probes prove nothing. */
  @Internal
  public void fellBehind() {
    listening.fellBehind();
    isolation.fellBehind();
  }

  /** When to step with {@link Event.TimePassed} at the latest; {@link Long#MAX_VALUE} for never. */
  public long nextDeadlineNanos() {
    if (!isRunning()) {
      return addresses.deadlineNanos();
    }
    long next = Instants.NEVER;
    for (Part part : parts) {
      next = Instants.earlier(next, part.deadline().getAsLong());
    }
    return next;
  }

  private boolean isRunning() {
    return plan != null && memberTable.view() != null && !drainState.hasLeft();
  }

  private long electionDeadlineNanos() {
    long next = ownership.deadlineNanos();
    if (ownership.waitsForDescriptions() || awaitsReports) {
      next = Instants.earlier(next, quorums.viewNanos() + DESCRIBE_NANOS);
    }
    if (ownership.keepsForNow()) {
      next = Instants.earlier(next, quorums.keepUntilNanos());
    }
    if (ownership.mustAskSoon()) {
      next = Instants.earlier(next, quorums.assumeUntilNanos());
    }
    return next;
  }

  /** Whether this speaker has settled: the readiness that a person or a probe asks for. */
  public boolean isSettled() {
    return own.effective().settled() && !memberTable.isReplaced();
  }

  /**
   * Returns the state if it keeps the speaker from answering and should end by itself. Returns null
   * otherwise, and while the speaker has no plan or no view, or another has taken its name.
   */
  @Internal
  public @Nullable SpeakerState transientState() {
    if (plan == null || memberTable.view() == null) {
      return null;
    }
    return switch (clock.state()) {
      case SETTLING, YIELDING, LOCAL_STALL -> memberTable.isReplaced() ? null : clock.state();
      case ACTIVE, ISOLATED, DRAINING -> null;
    };
  }

  /** Whether commands may follow {@link #owners}. A slow first check delays no release. */
  @Internal
  public boolean knowsOwners() {
    return isSettled() || (waitsAtStart() && restarts.isStandby());
  }

  /** Returns the IPs whose commands wait for a drain, also for one that a start may inherit. */
  @Internal
  public Set<ServiceIp> draining() {
    Set<ServiceIp> open = connections.inheritable();
    return open.isEmpty() || !knowsOwners() ? connections.status().draining().keySet() : open;
  }

  private boolean waitsAtStart() {
    return placement.awaitsFirstResults()
        || restarts.delaysCandidacy()
        || connections.delaysCandidacy();
  }

  /** Who owns what; another object after each step that changed it. Null before there is a plan. */
  public @Nullable Owners owners() {
    return owners;
  }

  /** The whole state of this moment; put into words when it is asked for, on any thread. */
  public Supplier<SpeakerStatus> status(long permitUntilNanos, long nowNanos) {
    var inputs =
        new StatusWriter.Inputs(quorum(nowNanos), links, quorums.viewNanos(), permitUntilNanos);
    return new StatusWriter(node, memberTable, own, ownership, advertisers)
        .capture(clock, inputs, nowNanos);
  }

  /** Like {@link #status}, with the inputs of the election. */
  @Internal
  public Supplier<ElectionSnapshot> snapshot(long permitUntilNanos, long nowNanos) {
    Supplier<SpeakerStatus> status = status(permitUntilNanos, nowNanos);
    var outcome = ownership.table().outcome();
    var facts = memberTable.facts(own.effective());
    List<String> expected = plan == null ? List.of(node) : List.copyOf(plan.expected());
    var reporters = StatusWriter.reporters(memberTable);
    List<Grace> graces = restarts.graces();
    return () -> new ElectionSnapshot(status.get(), outcome, facts, expected, reporters, graces);
  }

  /** Returns what the link checks and the comparison of the files have found. */
  @Internal
  public Diagnosis diagnosis() {
    return fields.diagnosis(guard, spread, l2);
  }

  /** Returns, for each capability of this build, the members that lack it. */
  @Internal
  public List<Capability.Support> capabilities() {
    return StatusWriter.capabilities(memberTable);
  }

  private void handle(Event event, long nowNanos, StepEffects out) {
    switch (event) {
      case Event.Configured(Plan next, boolean asked) -> configured(next, BgpPlan.NONE, asked, out);
      case Event.PlanChanged changed -> {
        ownership.table().prepare(changed.orders());
        configured(changed.plan(), changed.bgp(), changed.asked(), out);
        serviceLists.plan(changed, nowNanos);
      }
      case Event.ViewInstalled(View view) -> {
        membership.viewInstalled(view, plan, nowNanos, out);
        viewIsNew = true;
      }
      case Event.MessageReceived(MemberId from, PeerMessage message) ->
          exchange.received(from, message, out);
      case Event.LinkSeen(LinkState link) -> linkSeen(link, nowNanos);
      case Event.Announced _ -> ownership.announced(nowNanos, out);
      case Event.DrainRequested _ -> drainState.leave();
      default -> membership.handle(event, nowNanos, out);
    }
  }

  private void configured(Plan next, BgpPlan routes, boolean asked, StepEffects out) {
    plan = next.equals(plan) ? plan : next;
    memberTable.expect(next.expected());
    quorums.expect(next.expected().size());
    ownership.plan(next, memberTable.knownNodes());
    var applied = PlanSummary.of(next, routes, ownership.table().wanted().keySet());
    // A large cluster changes every second, and little of that is news to a person.
    if (asked || !applied.equals(lastApplied)) {
      lastApplied = applied;
      out.note(applied);
    }
  }

  private void linkSeen(LinkState link, long nowNanos) {
    // A node without links may have missed anything, so it settles again.
    if (links.isFirstToRecover(link) && memberTable.view() != null) {
      settling.begin(nowNanos);
    }
  }

  private void followRestarts(long nowNanos, StepEffects out) {
    restarts.forEachHeard((name, heardNanos) -> ownership.held(name, heardNanos, nowNanos));
    boolean cutOff = isolation.isCutOff() || stalls.arePeersLate();
    restarts.update(own, stalls.isAnyPeerSilent(), cutOff, nowNanos, out);
  }

  private void followOwners(long nowNanos, StepEffects out) {
    continuity.update(quorum(nowNanos), restarts.awaitedWithoutGrace(), nowNanos, out);
  }

  private void describeOutcome(long nowNanos, StepEffects out) {
    damping.elected(nowNanos, out);
    place(nowNanos);
    if (own.updateAttributes(
        ownership.isCutShort(), links.macs(), memberTable.others(), nowNanos)) {
      sendDescription(out);
    } else if (exchange.isNews(fields.all())) {
      own.resend(memberTable.others(), nowNanos);
      sendDescription(out);
    }
  }

  private void reportState(long nowNanos, StepEffects out) {
    clock.permit(isolation.permitHeld(), own.effective().settled(), nowNanos).forEach(out::note);
    Situation now = situation(nowNanos);
    clock.update(now.state(), now.why(), nowNanos).forEach(out::note);
  }

  private void checkLinks(long nowNanos, StepEffects out) {
    boolean reported = memberTable.hasAllFields() || isViewOld(nowNanos);
    connectivity.checkLinks(reported, isCandidate(), nowNanos, out);
    awaitsReports = !reported && linkChecks.isPending();
  }

  private boolean isCandidate() {
    return settling.isSettled() && own.wanted().settled();
  }

  private void compareServices(long nowNanos) {
    var refusals =
        serviceLists.update(
            links.advertisedNames(),
            list -> exchange.isAcknowledged(FieldCodec.SERVICE_LIST, list),
            nowNanos);
    if (refusals != null) {
      ownership.refuse(refusals, /* edited= */ !viewIsNew);
    }
  }

  private void place(long nowNanos) {
    int room = fields.fit();
    placement.update(ownership.table().owners(), room, nowNanos);
    spread.update(room, nowNanos);
  }

  private boolean isCalm(long nowNanos) {
    return quorum(nowNanos).majority()
        && guard.verdict() == UniqueGuard.Verdict.FREE
        && !restarts.isAnyUnderWay()
        && !stalls.isAnyPeerSilent();
  }

  private void describe(long nowNanos, StepEffects out) {
    Plan current = Objects.requireNonNull(plan);
    boolean informed = knowsAll(nowNanos) && isolation.permitHeld() && restarts.knowsPeers();
    boolean assured = isolation.witnessAnswers() || quorum(nowNanos).majority();
    boolean awaitsChecks = (linkChecks.isPending() || guard.delaysCandidacy()) && !isCandidate();
    awaitsChecks |= stale.delaysCandidacy() && !isCandidate();
    settling.metPeers(informed && !memberTable.others().isEmpty());
    settling.update(informed && memberTable.covers(current.expected()), assured, nowNanos);
    drainState.update(current.drain(), nowNanos);
    Description wanted =
        new Description(
            settling.isSettled() && !awaitsChecks && !waitsAtStart(),
            drainState.isDraining(),
            links.advertisedNames(),
            links.lostSubnets());
    boolean mayClaim = quorum(nowNanos).silence(false) == null;
    damping.describe(wanted, mayClaim, nowNanos, out);
    placement.describe(wanted, mayClaim, nowNanos);
    place(nowNanos);
    boolean changed = own.describe(wanted, memberTable.others(), nowNanos);
    if (viewIsNew && !changed) {
      own.restartConfirmation(memberTable.others(), nowNanos);
    }
    if (viewIsNew || changed) {
      sendDescription(out);
    } else if (own.isRepeatDue(nowNanos)) {
      exchange.relayToUnconfirmed(sendDescription(out), out);
    }
    viewIsNew = false;
    own.applyIfConfirmed(ownership.requiredAcks(memberTable, own), nowNanos);
  }

  private PeerMessage sendDescription(StepEffects out) {
    ViewId view = Objects.requireNonNull(memberTable.view()).id();
    PeerMessage said =
        exchange.withFields(
            own.message(view, ownership.isEstablished(), links.macs()), fields.all());
    // Before any confirmation of ours in this step, so that a newcomer knows us when it counts.
    out.sendFirst(new Effect.Broadcast(said));
    return said;
  }

  private boolean knowsAll(long nowNanos) {
    return (memberTable.knowsAll() && placement.knowsPeers() && damping.knowsPeers())
        || isViewOld(nowNanos);
  }

  private boolean mayGain(long nowNanos) {
    return (knowsAll(nowNanos) && !continuity.awaitsAcknowledgements()) || isViewOld(nowNanos);
  }

  private boolean isViewOld(long nowNanos) {
    return nowNanos - quorums.viewNanos() >= DESCRIBE_NANOS;
  }

  private void elect(long nowNanos, StepEffects out) {
    Plan current = Objects.requireNonNull(plan);
    SortedMap<String, NodeFacts> facts = memberTable.facts(own.effective());
    if (memberTable.isReplaced()) {
      // What the others elect under our name is the younger speaker, and not us.
      facts.remove(node);
    }
    QuorumStatus quorum = quorum(nowNanos);
    var conditions =
        new Advertiser.Conditions(
            facts.get(node),
            own.effective().usableLinks(),
            quorum,
            own.wanted().draining(),
            isolation.isHailing(),
            isolation.lacksWitness() && !linkChecks.reachesWitness());
    for (Advertiser advertiser : advertisers) {
      advertiser.prepare(conditions, nowNanos);
    }
    followOwners(nowNanos, out);
    var group =
        new OwnershipReconciler.GroupState(
            facts,
            memberTable.isEstablished(),
            quorum,
            mayGain(nowNanos),
            placement.delayed().and(spread.waiting()),
            continuity.headStart.awaited(),
            continuity.carryOver,
            isolation.permitHeld());
    ownership.place(placement.standings());
    stale.update(facts, nowNanos, out);
    ownership.resume(restarts.isResuming());
    ownership.stands(own.wanted().settled());
    ownership.guard(guard.verdict(), guard.isSparse());
    Assignment assignment = ownership.reconcile(group, nowNanos, out);
    connections.isolate(isolation.isCutOff());
    var unforwarded = connections.elected(assignment, facts, drainState.isLeaving(), nowNanos, out);
    bgp.withhold(connections.unjoined());
    addresses.keep(connections.status().draining().keySet());
    l2.withhold(addresses.elected(assignment, unforwarded), unforwarded);
    for (Advertiser advertiser : advertisers) {
      advertiser.reconcile(assignment, nowNanos, out);
    }
    owners = ownership.owners(owners, current, memberTable, own.effective().settled());
  }

  private QuorumStatus quorum(long nowNanos) {
    return quorums.at(nowNanos);
  }

  private Situation situation(long nowNanos) {
    boolean idle = ownership.table().wanted().isEmpty() && links.all().isEmpty();
    return Situation.of(
        quorum(nowNanos),
        drainState,
        own,
        settling,
        isolation,
        idle,
        memberTable.isReplaced(),
        l2.answeredElsewhere());
  }
}
