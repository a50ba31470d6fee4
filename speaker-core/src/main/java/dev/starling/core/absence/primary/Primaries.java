package dev.starling.core.absence.primary;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.edge.DemotionNotice;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.absence.primary.probe.PrimaryHostProbes;
import dev.starling.core.absence.primary.protocol.Decision;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.PrimaryMachine;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.absence.restart.RestartGrace;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.health.Mandate;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link PrimaryMachine} for each service with a primary, and connects it to the rest of
 * the speaker.
 *
 * <p>The election takes silence for death. If the primary n1 is only cut off, it gives the IPs to
 * n2 at once, and n2's {@code onClaim} would make a second primary. So for these services the
 * election only chooses a host. The machine decides whether that host is promoted, and this part
 * lets it claim the IPs only then. See {@code PrimarySimTest}.
 *
 * <p>Before the election it turns the members' reports into a {@link PrimaryRule}. After the
 * election it steps each {@link Replica}, and passes the decisions on to the commands, the disk,
 * the fence and the peers. A decision that concerns the election causes another step at once.
 */
public final class Primaries implements ElectionPart, FieldSource {
  /** What other parts know. */
  public record Surroundings(
      LinkTable links,
      LinkChecks linkChecks,
      Placement placement,
      OwnershipReconciler ownership,
      RestartGrace restarts) {}

  private final StepContext step;
  private final LocalNode local;
  private final Surroundings around;
  private final PrimaryHostProbes probes;
  private final KnownPeers peers;
  private final StoredTerms terms;
  private final ClientGate gate = new ClientGate();
  private final Tokens tokens = new Tokens();
  private final Fences fences;
  private final Replicas replicas;
  private final Observer observer;
  private final ReplicaFindings findings;
  private final StepClock clock = new StepClock();
  private final Declarations declarations = new Declarations();

  private @Nullable ElectionInputs inputs;
  private PrimaryRule rule = PrimaryRule.NONE;
  private Map<ServiceIp, Mandate.Order> orders = Map.of();
  private long serial;

  /** Whether a fact has changed since the last step of the replicas. */
  private boolean changed;

  /** The sum of the counters of the election and the checks at that step. */
  private long revisions = -1;

  private Set<ServiceIp> inherited = Set.of();
  private boolean lackedTiebreaker;
  private boolean wasCutShort;

  public Primaries(StepContext step, LocalNode local, Surroundings around) {
    this.step = step;
    this.local = local;
    this.around = around;
    probes =
        new PrimaryHostProbes(
            step.node(), around.links, around.linkChecks, step.ownLinks(), step.hosts());
    peers = new KnownPeers(step, local.members(), probes);
    terms = new StoredTerms(step.node());
    fences = new Fences(step.node());
    replicas = new Replicas(step.node(), terms);
    observer = new Observer(peers, fences, around.placement.health());
    findings = new ReplicaFindings(step.node(), fences);
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.LinkAddressed.class, (it, now, _) -> probes.record(it, now));
    on.change(Event.LinkSeen.class, (it, now, _) -> probes.record(it, now));

    // The replies to probes wait for the next tick.
    on.report(
        Event.HostsProbed.class,
        (it, now, _) -> {
          probes.record(it, now);
          return false;
        });
    on.report(
        Event.PrimaryReported.class,
        (it, now, out) -> {
          probes.record(it, now);
          reported(it.report(), now, out);
          return changed;
        });
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
    on.change(Event.CommandsEnded.class, (it, _, _) -> it.results().forEach(this::ended));
    on.change(
        Event.Restored.class,
        (it, now, _) -> {
          if (!it.state().isExpired(now)) {
            replicas.restore(it.state());
          }
        });
    on.change(
        Event.MissingNodesDismissed.class,
        (_, _, _) -> {
          peers.dismissMissing();
          changed = true;
        });
    on.change(Event.LeaseChanged.class, (_, _, _) -> changed = true);
    on.change(Event.DrainRequested.class, (_, _, _) -> changed = true);
  }

  private void plan(Event.PlanChanged plan, long nowNanos) {
    if (!plan.fromFile()
        && plan.placement().services().values().stream().noneMatch(it -> it.takeover().promotes())
        && replicas.all().isEmpty()) {
      // A Kubernetes cluster has no primaries, and its plans are large and change often.
      return;
    }
    peers.plan(plan, nowNanos);
    if (replicas.all().isEmpty()) {
      peers.retain(Set.of());
    }
    observer.plan(plan.plan());
    replicas.plan(plan);
    declarations.await(!replicas.all().isEmpty());
    // An edit may give onClaim to a service whose IPs this node has.
    inherited = Set.copyOf(around.ownership.owned());
    changed = true;
  }

  private void ended(Mandate.Result result) {
    Replica replica = replicas.of(result.ip());
    if (replica != null) {
      replica.orders.ended(result);
      changed = true;
    }
  }

  private void reported(PrimaryReport report, long nowNanos, StepEffects out) {
    changed |= !(report instanceof PrimaryReport.EchoHeard);
    switch (report) {
      case PrimaryReport.Configured settings -> fences.configure(settings.fenceTimeoutNanos());
      case PrimaryReport.Loaded file -> {
        terms.loaded(file);
        tokens.seed(file.secret());
      }
      case PrimaryReport.Stored(long version) -> terms.stored(version, nowNanos);
      case PrimaryReport.Blocked(long version) -> gate.confirmed(version);
      case PrimaryReport.EchoHeard echo -> {
        if (!echo.reply()) {
          peers.recordNotice(echo.message()).ifPresent(peer -> demoted(peer, out));
        }
      }
      case PrimaryReport.FenceEnded end -> fences.ended(end, nowNanos);
      case PrimaryReport.StopConfirmed _ ->
          peers.all().stream()
              .filter(KnownPeer::isUndemoted)
              .forEach(peer -> fences.confirm(peer.node, nowNanos));
      case PrimaryReport.StandbyChangeEnded end ->
          replicas.all().forEach(it -> it.standbyChanges.ended(end));
      case PrimaryReport.RejoinRequested(String service) ->
          replicas.named(service, List.of()).forEach(it -> it.rejoin(nowNanos));
      case PrimaryReport.StandbyChecked result -> observer.standbyChecked(result);
      case PrimaryReport.MoveRequested move -> {
        var wish = new Wish(move.host(), move.forced());
        replicas
            .named(move.service(), peers.all())
            .forEach(it -> it.wish(wish, peers.members(), nowNanos));
      }
    }
  }

  /** A peer has confirmed its demotion, so it serves nothing that a restart grace could keep. */
  private void demoted(String peer, StepEffects out) {
    changed = true;
    around.restarts.released(peer, out);
  }

  @Override
  public void prepare(ElectionInputs next, long nowNanos, StepEffects out) {
    inputs = next;
    peers.readFields();
    if (replicas.all().isEmpty() && !peers.isAnyFieldSent()) {
      return;
    }
    if (peers.update(next.facts(), nowNanos)) {
      replicas.follow(peers.all());
      changed = true;
      var _ = updateRule();
    }
  }

  /** Returns whether the election must run again. */
  private boolean updateRule() {
    Map<ServiceIp, Seat> seats = new HashMap<>();
    for (Replica replica : replicas.all()) {
      if (replica.service() != null) {
        Seat seat = Seat.of(replica, members(replica));
        replica.ips().forEach(ip -> seats.put(ip, seat));
      }
    }
    boolean differs = !seats.equals(rule.seats());
    rule = differs ? new PrimaryRule(seats) : rule;
    return differs;
  }

  private SortedMap<String, Declared> members(Replica replica) {
    SortedMap<String, Declared> members = peers.declaredByMembers(replica);
    members.put(step.node(), replica.declared());
    return members;
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    if (replicas.all().isEmpty() && !declarations.exist()) {
      return;
    }
    long nowRevisions = assignment.election() + around.placement.health().revision();
    changed |= nowRevisions != revisions;
    revisions = nowRevisions;
    boolean due = clock.isDue(nowNanos) || Instants.hasCome(probes.deadlineNanos(), nowNanos);
    if (!changed && !due) {
      return;
    }
    long pausedNanos = clock.pausedNanos(nowNanos);
    probe(pausedNanos, nowNanos, out);
    if (!changed && clock.isResting() && !hasNews()) {
      clock.rest(nowNanos);
      return;
    }
    changed = false;
    advance(clock.elapsedNanos(nowNanos), pausedNanos, nowNanos, out);
  }

  /** The witnesses, the peers' cards and the room for the field change without an event. */
  private boolean hasNews() {
    return !declarations.hasCards(probes.cards())
        || lacksTiebreaker() != lackedTiebreaker
        || declarations.isCutShort() != wasCutShort;
  }

  /** Probes the missing hosts and the witnesses, but only while a decision depends on them. */
  private void probe(long pausedNanos, long nowNanos, StepEffects out) {
    boolean hasMajority = peers.hasMajority();
    boolean needed =
        replicas.all().stream()
            .anyMatch(
                it ->
                    hasMajority
                        ? !it.decision().suspects().isEmpty()
                        : !it.state().memory().sole());
    var group =
        new PrimaryHostProbes.Group(
            peers.members(), step.hasLease(), peers.hosts(), needed, breaksTies());
    probes.update(group, pausedNanos, nowNanos, out);
  }

  /** Whether this host may have to decide a tie by its witness. */
  private boolean breaksTies() {
    return step.expected().size() % 2 == 0
        && !fences.exist()
        && replicas.all().stream().anyMatch(it -> it.declared().candidate());
  }

  private boolean lacksTiebreaker() {
    return breaksTies()
        && local.isCandidate()
        && around.links.usable() > 0
        && (!probes.hasWitness() || !unobservable().isEmpty());
  }

  private List<String> unobservable() {
    return peers.all().stream()
        .filter(peer -> peer.isMember() && !peer.setup(fences.exist()).observable())
        .map(peer -> peer.node)
        .toList();
  }

  /** Steps each replica, carries the decisions out, and sets when the next step is due. */
  private void advance(long elapsedNanos, long pausedNanos, long nowNanos, StepEffects out) {
    var elections =
        new Elections(
            step.node(),
            Objects.requireNonNull(inputs),
            step.hasLease(),
            around.ownership,
            around.links,
            around.linkChecks);
    terms.takeFormerHosts().forEach(host -> peers.add(host, nowNanos));
    replicas.all().forEach(it -> peers.addHolders(it.state().memory(), nowNanos));
    fences.forget(peers::isSuspect, nowNanos);
    fences.declared().forEach(peers::fenced);
    serial++;
    findings.begin();
    boolean moved = false;
    boolean timing = false;
    for (Replica replica : replicas.all()) {
      Decision before = replica.decision();
      step(replica, elections, elapsedNanos, pausedNanos, nowNanos);
      Decision next = replica.decision();
      moved |=
          !next.report().equals(before.report())
              || !next.state().memory().equals(before.state().memory())
              || !next.suspects().equals(before.suspects());
      timing |= !next.state().equals(before.state()) || replica.hasWish();
      timing |= replica.isRejoining(nowNanos) || !next.toFence().isEmpty();
      note(replica, before, out);
      fence(next, nowNanos, out);
      String name = replica.service() == null ? "" : replica.service().name();
      replica.standbyChanges.follow(name, next.state().redundancy().running(), () -> ++serial, out);
    }
    moved |= gate.update(replicas.all(), nowNanos, out);
    reviewPeers();
    publish(nowNanos, out);
    timing |=
        elapsedNanos == 0
            || probes.isProbing()
            || findings.isPending()
            || gate.isWaiting()
            || !fences.declared().isEmpty()
            || (terms.isWriting() && !terms.isFailing(nowNanos));
    if (replicas.all().isEmpty()) {
      clock.stop();
    } else if (updateRule() || moved) {
      clock.stepAgainIn(0, nowNanos);
    } else if (timing) {
      clock.stepAgainIn(PrimaryHostProbes.TICK_NANOS, nowNanos);
    } else {
      clock.rest(nowNanos);
    }
  }

  private void reviewPeers() {
    Set<String> retained = new HashSet<>();
    replicas.all().forEach(it -> retained.addAll(it.decision().retained()));
    peers.retain(retained);
    boolean allServed =
        peers.all().stream().anyMatch(KnownPeer::isDismissed)
            && replicas.all().stream()
                .allMatch(
                    replica ->
                        members(replica).values().stream()
                            .anyMatch(it -> it.report().role() == Role.PRIMARY));
    if (allServed) {
      peers.reviewDismissals();
    }
  }

  private void step(
      Replica replica, Elections elections, long elapsedNanos, long pausedNanos, long nowNanos) {
    SortedMap<String, Declared> members = members(replica);
    if (replica.hasWish()) {
      replica.reviewWish(members, peers.members(), nowNanos);
    }
    if (!replica.report().isActive()
        && members.values().stream().anyMatch(it -> it.report().isActive())) {
      // The old primary's hold would take the service back just after its successor's promotion.
      replica.ips().forEach(around.placement::endHold);
    }
    Elections.Result election =
        elections.of(
            replica,
            host -> members.getOrDefault(host, Declared.NONE).report().fitness().allowsPromotion());
    SortedMap<String, Declared> declared = peers.declared(replica);
    State before = replica.state();
    var facts =
        new Facts(
            self(replica, Seat.wish(members), nowNanos),
            replica.settings(),
            new Facts.Time(
                elapsedNanos,
                pausedNanos,
                Observer.delayNanos(replica, declared),
                fences.timeoutNanos()),
            observer.peers(replica, declared, nowNanos),
            step.hasLease(),
            new Facts.Network(probes.witness(nowNanos), elections.reachesClients(replica)),
            election.election(),
            observer.application(replica),
            replica.orders.takeOutcome(before, election.election()),
            replica.standbyChanges.takeOutcome(),
            terms.disk(replica.ips(), nowNanos));
    Decision next = PrimaryMachine.step(before, facts);
    replica.decided(next, facts, observer.shown(next.obstacle(), nowNanos));
    String successor = election.winner().equals(step.node()) ? "" : election.winner();
    var cause =
        new Orders.Cause(
            facts, replica.service() != null, observer.passesAllChecks(replica), successor);
    replica.orders.follow(before, next, cause, election.owned(), serial);
    findings.add(replica, facts, election, observer.answering(facts, nowNanos), nowNanos);
  }

  private Facts.Self self(Replica replica, Wish wish, long nowNanos) {
    ServicePlan service = replica.service();
    boolean inherits =
        replica.mayInherit()
            && replica.ips().stream()
                .anyMatch(
                    ip -> inherited.contains(ip) || around.placement.inherited().contains(ip));
    Facts.Word word = replica.isRejoining(nowNanos) ? Facts.Word.REJOIN : Facts.Word.NONE;
    return new Facts.Self(
        step.node(),
        service != null,
        service != null && service.eligibility().of(step.node()) != null,
        inherits,
        replica.hasRestarted(),
        local.drain().isLeaving(),
        replica.state().role() == Role.UNDEMOTED && peers.isFenced(),
        wish.forced() && wish.host().equals(step.node()) ? Facts.Word.FORCE : word,
        tokens.current());
  }

  private static void note(Replica replica, Decision before, StepEffects out) {
    ServicePlan service = replica.service();
    Role role = replica.state().role();
    if (service != null && role != before.state().role()) {
      out.note(
          new Note.RoleChanged(
              service.name(),
              ReplicaFindings.word(role),
              replica.state().memory().served().number()));
    }
  }

  /**
   * Runs the fence commands. Two sides that may fence each other take turns; see {@link Fences}.
   */
  private void fence(Decision decision, long nowNanos, StepEffects out) {
    boolean takesTurns =
        !decision.toFence().isEmpty() && !peers.hasMajority() && decision.mayBeFenced(step.node());
    for (String peer : decision.toFence()) {
      if (peers.get(peer).isMember()) {
        fences.fenceMember(peer, nowNanos, out);
      } else if (!takesTurns
          || fences.isOwnTurn(step.expected(), nowNanos - peers.get(peer).leftNanos())) {
        fences.fence(peer, nowNanos, out);
      }
    }
  }

  /** Hands the decisions to the disk, the commands, the peers and the status. */
  private void publish(long nowNanos, StepEffects out) {
    Map<ServiceIp, Mandate.Order> given = new HashMap<>();
    List<Long> notices = new ArrayList<>();
    for (Replica replica : replicas.all()) {
      for (ServiceIp ip : replica.ips()) {
        given.compute(ip, (_, _) -> gate.isClosing(ip) ? orders.get(ip) : replica.orders.given());
      }
      if (replica.decision().notice() != 0) {
        notices.add(DemotionNotice.of(replica.decision().notice(), replica.ips().getFirst()));
      }
    }
    if (replicas.all().stream().anyMatch(it -> it.report().token() == tokens.current())) {
      tokens.discard();
    }
    terms.store(replicas.all(), peers.counted(), nowNanos, out);
    orders = given.equals(orders) ? orders : given;
    probes.setNotices(notices);
    declarations.update(replicas.all(), fences, probes.cards());
    report(nowNanos);
  }

  private void report(long nowNanos) {
    if (terms.isFailing(nowNanos)) {
      findings.diskFails();
    } else if (!terms.isDurable() && !replicas.all().isEmpty()) {
      findings.lacksStateFolder();
    }
    if (replicas.all().stream().anyMatch(it -> it.declared().candidate())) {
      peers.all().stream()
          .filter(peer -> peer.differsInFence(fences.exist()))
          .forEach(peer -> findings.fenceDiffers(peer.node, nowNanos));
    }
    wasCutShort = declarations.isCutShort();
    lackedTiebreaker = lacksTiebreaker();
    if (wasCutShort) {
      findings.fieldIsTooLarge();
    }
    if (lackedTiebreaker && !probes.hasWitness()) {
      findings.lacksWitness(nowNanos);
    } else if (lackedTiebreaker) {
      unobservable().forEach(peer -> findings.cannotObserve(peer, nowNanos));
    }
    findings.finish();
  }

  /** Returns the claim rule of this step. */
  public ClaimRule rule() {
    return rule;
  }

  /** Returns the last order for each IP; the same map until one changes. */
  public Map<ServiceIp, Mandate.Order> orders() {
    return orders;
  }

  /** Returns, for each IP with a primary, the members that would not be promoted. Immutable. */
  public Map<ServiceIp, Set<String>> unfit() {
    Map<ServiceIp, Set<String>> unfit = new HashMap<>();
    rule.seats().forEach((ip, seat) -> unfit.put(ip, seat.unable()));
    return unfit;
  }

  /** Returns the IPs that this host must not announce; the same set until it changes. */
  public Set<ServiceIp> unserved() {
    return gate.unserved();
  }

  /** Whether a drain must wait, because the successor needs the result of a demotion. */
  public boolean delaysDrain() {
    return replicas.all().stream()
        .anyMatch(it -> it.state().role().leads() || !it.state().commands().isIdle());
  }

  public List<PrimaryStatus> status() {
    return findings.status();
  }

  @Override
  public int reservedBytes() {
    return declarations.exist() ? Declarations.BYTES_MIN : 0;
  }

  @Override
  public int fit(int room) {
    return declarations.fit(room);
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.PRIMARIES, declarations.field());
  }

  @Override
  public List<Problem> problems() {
    return findings.problems();
  }

  @Override
  public long deadlineNanos() {
    return replicas.all().isEmpty()
        ? Instants.NEVER
        : Instants.earlier(clock.deadlineNanos(), probes.deadlineNanos());
  }
}
