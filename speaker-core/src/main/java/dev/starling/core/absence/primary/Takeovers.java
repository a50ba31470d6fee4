package dev.starling.core.absence.primary;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.health.Mandate;
import dev.starling.core.health.Mandate.Backing;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/*
 * Why two primaries need a frozen host, or a witness that both sides of a tie reach.
 *
 * A member declares an IP from the step in which it claims it until its onRelease has succeeded. It
 * sends that before it acknowledges anything that could make a peer win, and the peer waits.
 *
 * A missing host is awaited for the whole delay, counted from the view without it and only while
 * this side may promote. That host has had no lease since before the view, and no backing since
 * then, so its own commands have begun the demotion after 0.7 of the delay (health.Lapses).
 */
/** Derives the {@link TakeoverRule} and this host's {@link Declaration}. */
public final class Takeovers implements ElectionPart, FieldSource {
  /**
   * What other parts know.
   *
   * @param hasWitness whether a witness can break a tie
   * @param cutOff whether the link on which a tie is decided is down
   * @param restarts tests whether a node's speaker restarts, while its host answers
   * @param contested whether another host answers for an IP that this node has won
   */
  public record Surroundings(
      BooleanSupplier hasWitness,
      BooleanSupplier cutOff,
      Predicate<String> restarts,
      BooleanSupplier contested) {}

  private final StepContext step;
  private final LocalNode local;
  private final OwnerTable table;
  private final Placement placement;
  private final Surroundings surroundings;
  private final PeerField<Declaration> declarations =
      new PeerField<>(FieldCodec.PRIMARIES, Declaration::parse, null);
  private final OwnRoles own = new OwnRoles();
  private final Map<String, RivalTracker> trackers = new TreeMap<>();

  private Map<ServiceIp, Takeover> takeovers = Map.of();
  private List<ServicePlan> promoting = List.of();
  private NavigableSet<Long> delays = new TreeSet<>();
  private Set<ServiceIp> promotingIps = Set.of();
  private Set<String> eligible = Set.of();
  private Set<ServiceIp> inherited = Set.of();
  private long election = -1;
  private boolean changed;
  private long backedNanos = Instants.NEVER;
  private Backing backing = Backing.QUORUM;
  private boolean undecidable;
  private ClaimRule rule = ClaimRule.NONE;
  private @Nullable List<Byte> field;
  private List<Problem> problems = List.of();

  public Takeovers(
      StepContext step,
      LocalNode local,
      OwnerTable table,
      Placement placement,
      Surroundings surroundings) {
    this.step = step;
    this.local = local;
    this.table = table;
    this.placement = placement;
    this.surroundings = surroundings;
  }

  @Override
  public void record(Event event, long nowNanos, StepEffects out) {
    switch (event) {
      case Event.PlanChanged plan -> plan(plan, nowNanos);
      case Event.RolesChanged(var roles) -> {
        own.reported(roles);
        changed = true;
      }
      case Event.HostAnswered(String node) when trackers.containsKey(node) ->
          trackers.get(node).hostAnswered(nowNanos);
      case Event.MissingNodesDismissed _ -> trackers.values().forEach(RivalTracker::dismiss);
      case Event.ViewInstalled _ ->
          step.viewChange().leavers().forEach((node, last) -> left(node, last, nowNanos));
      default -> {}
    }
  }

  private void left(String node, Description last, long nowNanos) {
    RivalTracker tracker = trackers.get(node);
    if (tracker != null) {
      tracker.absent(last.draining(), nowNanos);
    }
  }

  private void plan(Event.PlanChanged plan, long nowNanos) {
    Map<ServiceIp, Takeover> byIp = new HashMap<>();
    eligible = new TreeSet<>();
    promoting = new ArrayList<>();
    delays = new TreeSet<>();
    for (ServicePlan service : plan.plan().services()) {
      Takeover takeover = plan.placement().takeover(service.name());
      if (takeover.waits()) {
        service.ips().forEach(ip -> byIp.put(ip, takeover));
        delays.add(takeover.delayNanos());
        plan.plan().expected().stream()
            .filter(node -> service.eligibility().of(node) != null)
            .forEach(eligible::add);
      }
      if (takeover.promotes()) {
        promoting.add(service);
      }
    }
    takeovers = byIp;
    promotingIps =
        promoting.stream().flatMap(it -> it.ips().stream()).collect(Collectors.toUnmodifiableSet());
    eligible.remove(step.node());
    Set<String> peers = new TreeSet<>(byIp.isEmpty() ? Set.of() : plan.plan().expected());
    peers.remove(step.node());
    trackers.keySet().retainAll(peers);
    peers.forEach(node -> trackers.computeIfAbsent(node, _ -> new RivalTracker(node, nowNanos)));
    election = -1;
    changed = true;
  }

  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    if (takeovers.isEmpty()) {
      rule = ClaimRule.NONE;
      backing = Backing.QUORUM;
      return;
    }
    MemberTable members = local.members();
    changed |= declarations.update(members);
    Set<String> described = members.nodesWithFields();
    trackers.forEach(
        (node, tracker) -> {
          NodeFacts facts = inputs.facts().get(node);
          if (facts == null) {
            tracker.absent(false, nowNanos);
          } else {
            Declaration declared = declarations.byNode().get(node);
            tracker.present(facts.settled(), described.contains(node), declared, nowNanos);
          }
        });
    updateOwn();
    QuorumStatus quorum = inputs.quorum();
    boolean winsTie = quorum.isTie() && winsTie(quorum);
    boolean counts = !quorum.isOutnumbered() || (winsTie && !undecidable);
    backedNanos = counts ? Instants.earlier(backedNanos, nowNanos) : Instants.NEVER;
    boolean keeps = winsTie || (quorum.isOutnumbered() && awaitsRestarts(inputs));
    backing = !quorum.isOutnumbered() ? Backing.QUORUM : keeps ? Backing.TIE : Backing.NONE;
    List<Rival> rivals = new ArrayList<>();
    for (RivalTracker tracker : trackers.values()) {
      Rival rival = tracker.rival(delays, backedNanos, nowNanos, out);
      if (rival != null) {
        rivals.add(rival);
      }
    }
    boolean mayKeep = backing != Backing.NONE;
    rule =
        new TakeoverRule(
            step.node(),
            takeovers,
            own.kept(),
            own.undemoted(),
            mayKeep,
            quorum.hasQuorum(),
            winsTie && !undecidable,
            rivals);
  }

  /** Without a witness neither half promotes, so the primary may stay. */
  private boolean winsTie(QuorumStatus quorum) {
    return !local.isolation().hasUnverifiedLinks()
        && !surroundings.cutOff.getAsBoolean()
        && (quorum.isAlone() ? quorum.witnessed() : local.isolation().witnessAnswers());
  }

  /** Hosts that answer while their speakers restart are on this side, and form no other quorum. */
  private boolean awaitsRestarts(ElectionInputs inputs) {
    long here =
        step.expected().stream()
            .filter(node -> inputs.facts().containsKey(node) || surroundings.restarts.test(node))
            .count();
    return 2 * here > step.expected().size();
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    if (assignment.election() != election) {
      election = assignment.election();
      own.elected(
          takeovers.keySet().stream()
              .filter(assignment.owned().keySet()::contains)
              .collect(Collectors.toSet()));
      changed = true;
    }
    updateOwn();
  }

  private void updateOwn() {
    boolean lacksWitness =
        !promoting.isEmpty()
            && step.expected().size() % 2 == 0
            && !surroundings.hasWitness.getAsBoolean();
    if (!changed && lacksWitness == undecidable && inherited.equals(placement.inherited())) {
      return;
    }
    changed = false;
    undecidable = lacksWitness;
    inherited = Set.copyOf(placement.inherited());
    own.inherit(inherited);
    own.update(
        takeovers,
        ip -> step.node().equals(table.ledger.lastOwner(ip)),
        ip -> trackers.values().stream().anyMatch(it -> it.declaredAsMember().has(ip)));
    boolean silent = takeovers.isEmpty() && own.declaration().entries().isEmpty();
    field = silent ? null : own.declaration().encode();
    problems = findProblems();
  }

  private List<Problem> findProblems() {
    List<Problem> found = new ArrayList<>();
    for (ServicePlan service : promoting) {
      if (service.ips().stream().anyMatch(own::hasFailed)) {
        found.add(
            ProblemCode.DEMOTION_FAILED.of(
                "onRelease of service %s has failed, so its application may still be the primary here. No other node is promoted meanwhile."
                    .formatted(service.name()),
                "Read the command's error in this node's log, and repair the command or stop the application. Then drain the node again."));
      }
    }
    if (undecidable && local.isCandidate() && !local.own().effective().usableLinks().isEmpty()) {
      found.add(
          ProblemCode.NO_TIEBREAKER.of(
              "This node has no witness that can break a tie, so it is not promoted when half of the nodes fail.",
              "Name an always-on neighbour on the network of `bind` in `witness`, or add a node."));
    }
    return found;
  }

  /** Returns the IPs of the services that promote. Immutable. */
  public Set<ServiceIp> promotingIps() {
    return promotingIps;
  }

  /** Returns the claim rule of this step. */
  public ClaimRule rule() {
    return rule;
  }

  /** Returns what the commands need to know. */
  public Mandate mandate() {
    boolean awaited =
        eligible.stream().map(trackers::get).allMatch(RivalTracker::waits)
            && (backing != Backing.TIE || !surroundings.contested.getAsBoolean());
    return new Mandate(own.claims(), backing, awaited);
  }

  /** Whether a drain must wait, because the successor needs the result of a demotion. */
  public boolean delaysDrain() {
    return own.owesDemotion();
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.PRIMARIES, field);
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  @Override
  public long deadlineNanos() {
    long next = Instants.NEVER;
    for (RivalTracker tracker : trackers.values()) {
      next = Instants.earlier(next, tracker.deadlineNanos());
    }
    return next;
  }
}
