package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.function.Predicate;

/**
 * The way from the result of a health check to this node's rank.
 *
 * <p>A result does not always count at once. {@link RoleChecks} holds back a doubtful one of a role
 * check, {@link Pauses} one of a paused service, and {@link HealthChallenges} a failure that the
 * peers may share. What passes all three changes the {@link LocalRank}, which {@link Placement}
 * declares.
 */
final class CheckResults {
  final LocalHealth health = new LocalHealth();
  final LocalRank rank = new LocalRank(health);
  final Pauses pauses = new Pauses(rank);

  private final RoleChecks roleChecks = new RoleChecks();
  private final MemberTable members;
  private final DeclaredStandings peers;
  private final Predicate<ServiceIp> isOwn;

  /** {@code isOwn} tests whether this node owns an IP, or resumes it after a restart. */
  CheckResults(MemberTable members, DeclaredStandings peers, Predicate<ServiceIp> isOwn) {
    this.members = members;
    this.peers = peers;
    this.isOwn = isOwn;
  }

  void handle(Event event, long nowNanos) {
    health.handle(pauses.filter(roleChecks.filter(event, isOwn)), nowNanos);
  }

  /** Lets the results count whose wait is over. */
  void advance(HealthChallenges.Role role, long nowNanos, StepEffects out) {
    if (roleChecks.hasDoubts()) {
      for (Event result :
          roleChecks.advance(isOwn, peers::passesOnAPeer, role.candidate(), nowNanos)) {
        health.handle(pauses.filter(result), nowNanos);
      }
    }
    pauses.advance(role, nowNanos, out);
    health.challenges.advance(members, peers.declared, role, nowNanos, out);
  }

  long deadlineNanos() {
    long next = Instants.earlier(health.deadlineNanos(), health.challenges.deadlineNanos());
    return Instants.earlier(
        next, Instants.earlier(pauses.deadlineNanos(), roleChecks.deadlineNanos()));
  }
}
