package dev.starling.core.absence.primary;

import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.protocol.Decision;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.Fitness;
import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.absence.primary.protocol.ReplicaReport;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This host's part in one service with a primary, or in one IP of it without {@code together}. A
 * host whose settings lack the service only votes.
 *
 * <p>The state machine that promotes and demotes is a pure function, so something must carry its
 * state from one step to the next. This object does, together with the running command ({@link
 * Orders}), the entry that the peers are told, and an operator's {@link Wish} for a move. It
 * outlasts an edit of the settings, or a reload would make a primary forget its role and term.
 *
 * <p>A wish ends when it is fulfilled, fails, or a host comes or goes. Otherwise a move that was
 * impossible when the operator asked could replace a primary much later ({@code
 * PrimarySimTest.aMoveThatCouldNotHappenDoesNotOutlastTheReturnOfTheLastPrimary}).
 */
final class Replica {
  /** A move that has not happened by then is forgotten. */
  private static final long WISH_NANOS = 60_000_000_000L;

  /** After the promotion the wish lasts until all members rank the new primary first anyway. */
  private static final long SETTLE_NANOS = 2_000_000_000L;

  /** The operator's word for a standby counts this long. The command waits for its effect. */
  private static final long REJOIN_NANOS = 5_000_000_000L;

  final Orders orders;
  final StandbyChanges standbyChanges = new StandbyChanges();
  private List<ServiceIp> ips;
  private @Nullable ServicePlan service;
  private ServiceRule rule = ServiceRule.NONE;
  private int key;
  private boolean together;
  private Decision decision;

  /**
   * Whether the disk knows nothing, so that only the IPs can show that this host is the primary.
   */
  private final boolean mayInherit;

  /** Whether it continues the replica of a speaker that has ended for a planned restart. */
  private final boolean restarted;

  private Declared declared;
  private long rejoinEndNanos = Instants.NEVER;
  private Wish wish = Wish.NONE;
  private long wishEndNanos;

  /** The members when the operator asked for the move. */
  private Set<String> wishMembers = Set.of();

  Replica(String node, List<ServiceIp> ips, State state, boolean mayInherit, boolean restarted) {
    this(ips, Decision.atStart(state), new Orders(node), mayInherit, restarted);
  }

  private Replica(
      List<ServiceIp> ips,
      Decision decision,
      Orders orders,
      boolean mayInherit,
      boolean restarted) {
    this.ips = ips;
    this.decision = decision;
    this.orders = orders;
    this.mayInherit = mayInherit;
    this.restarted = restarted;
    declared = Declared.of(decision.report());
  }

  /** Returns a copy for one part of a service that an edit has split. */
  Replica copy() {
    return new Replica(ips, decision, orders.copy(), mayInherit, restarted);
  }

  void configure(List<ServiceIp> next, ServicePlan plan, ServiceRule settings, boolean isWhole) {
    key = PrimaryField.key(plan.name());
    together = isWhole;
    ips = next;
    service = plan;
    rule = settings;
  }

  /** Leaves a host that only votes, once it has been demoted. */
  void retire() {
    service = null;
    key = 0;
    together = false;
  }

  /** Returns the {@link PrimaryField#key} of the service, or 0 if this host only votes. */
  int key() {
    return key;
  }

  /**
   * Whether the replica stands for the whole service, and not for one IP without {@code together}.
   */
  boolean isWhole() {
    return together;
  }

  List<ServiceIp> ips() {
    return ips;
  }

  /** Returns null if this host only votes. */
  @Nullable ServicePlan service() {
    return service;
  }

  Takeover takeover() {
    return rule.takeover();
  }

  /** Returns the settings on which the promotions depend. */
  Facts.Service settings() {
    if (service == null) {
      return new Facts.Service(/* replicated= */ true, "", /* hasOnStandbyChange= */ false);
    }
    ServicePlan plan = service;
    String preferred =
        Objects.requireNonNullElse(rule.preference().nodes(), List.<String>of()).stream()
            .filter(node -> plan.eligibility().of(node) != null)
            .findFirst()
            .orElse("");
    return new Facts.Service(takeover().replicated(), preferred, takeover().hasOnStandbyChange());
  }

  boolean hasRestarted() {
    return restarted;
  }

  boolean mayInherit() {
    return mayInherit;
  }

  Decision decision() {
    return decision;
  }

  State state() {
    return decision.state();
  }

  ReplicaReport report() {
    return decision.report();
  }

  /** Returns what the peers are told. */
  Declared declared() {
    return declared;
  }

  void wish(Wish next, Set<String> members, long nowNanos) {
    wishMembers = members;
    wish = next;
    wishEndNanos = nowNanos + WISH_NANOS;
  }

  void rejoin(long nowNanos) {
    rejoinEndNanos = nowNanos + REJOIN_NANOS;
  }

  boolean isRejoining(long nowNanos) {
    return rejoinEndNanos != Instants.NEVER && !Instants.hasCome(rejoinEndNanos, nowNanos);
  }

  boolean hasWish() {
    return wish.exists();
  }

  /**
   * Ends the wish once it is fulfilled or has failed. The operator has asked in a certain state of
   * the cluster, so a host that comes or goes ends it too: that one may bring newer writes.
   *
   * @param present the peers that are members
   */
  void reviewWish(Map<String, Declared> members, Set<String> present, long nowNanos) {
    Declared target = members.get(wish.host());
    if (target == null
        || !present.equals(wishMembers)
        || Instants.hasCome(wishEndNanos, nowNanos)) {
      wish = Wish.NONE;
    } else if (target.report().role() == Role.PRIMARY) {
      wishEndNanos = Instants.earlier(wishEndNanos, nowNanos + SETTLE_NANOS);
    } else if (hasFailed(target.report(), members.values())) {
      wish = Wish.NONE;
    }
  }

  private boolean hasFailed(ReplicaReport target, Collection<Declared> members) {
    return (target.fitness() == Fitness.FAILING && target.role().leads())
        || (!target.fitness().allowsPromotion() && !wish.forced())
        || members.stream().anyMatch(it -> it.report().role() == Role.UNDEMOTED);
  }

  /**
   * Takes the result of a step.
   *
   * @param obstacle the reason to show
   */
  void decided(Decision next, Facts facts, PromotionObstacle.Reason obstacle) {
    decision = next;
    declared =
        new Declared(
            withoutSpentTokens(next.report(), facts),
            facts.time().delayNanos(),
            facts.application().standbyCheck() == Facts.StandbyCheck.FAILING,
            obstacle,
            wish);
  }

  /** Without tokens the standbys of many services have equal reports, which share their bytes. */
  private static ReplicaReport withoutSpentTokens(ReplicaReport it, Facts facts) {
    boolean voting =
        facts.peers().stream().anyMatch(peer -> peer.report() != null && peer.report().bids());
    return new ReplicaReport(
        it.role(),
        it.fitness(),
        it.candidate(),
        it.chosen(),
        it.bid(),
        it.isActive() ? it.token() : 0,
        new ReplicaReport.Vote(
            it.vote().term(), voting ? it.vote().token() : 0, it.vote().stored()),
        it.served(),
        it.copy(),
        it.sole(),
        it.healthy(),
        it.resumes(),
        it.leaving(),
        it.copies());
  }
}
