package dev.starling.core.absence.primary;

import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Translates the last election of the IPs into what it asks of this host's primary or standby: run
 * for primary, give way, or change nothing.
 *
 * <p>The election reacts within milliseconds, and often reverts. Suppose that n1 is the primary,
 * and its link flaps, or it settles again after a merge. For a moment n2 wins the IPs, or nobody
 * does. If each such result were an order, n1 would demote its database for nothing. So only a
 * final result for another fit host is {@code YIELD}. A loss that may pass is {@code YIELD_SOON},
 * which the state machine tolerates for most of {@code takeoverDelay}, and a result that is not
 * final asks for nothing. {@code PrimarySimTest.anOutageOfHalfTheDelayRunsNoCommand} shows that.
 *
 * @param leased whether the members have heard this host within the timeout
 */
record Elections(
    String node,
    ElectionInputs inputs,
    boolean leased,
    OwnershipReconciler ownership,
    LinkTable links,
    LinkChecks linkChecks) {
  /**
   * The result for one service.
   *
   * @param winner the host that has won it, or empty
   * @param owned whether this node has claimed one of its IPs
   */
  record Result(Election election, String winner, boolean owned) {}

  /** Returns the result for a service. A winner that is not {@code fit} counts as none. */
  Result of(Replica replica, Predicate<String> fit) {
    ServicePlan service = replica.service();
    if (service == null) {
      return new Result(Election.YIELD, "", /* owned= */ false);
    }
    boolean owned = replica.ips().stream().anyMatch(ownership.owned()::contains);
    OwnershipReconciler.Delay delay = null;
    String winner = owned ? node : null;
    // Where the files differ, an IP that only some hosts have may have no winner.
    for (ServiceIp ip : replica.ips()) {
      if (winner == null) {
        delay = ownership.delayOf(ip);
        winner = delay == null ? ownership.table().owners().get(ip) : delay.winner();
      }
    }
    Election election =
        judge(replica, service, winner != null && fit.test(winner) ? winner : null, delay);
    return new Result(election, Objects.requireNonNullElse(winner, ""), owned);
  }

  private Election judge(
      Replica replica,
      ServicePlan service,
      @Nullable String winner,
      OwnershipReconciler.@Nullable Delay delay) {
    NodeFacts self = inputs.self();
    if (self != null && (self.draining() || service.eligibility().of(node) == null)) {
      return Election.YIELD;
    }
    if (self == null || !self.settled()) {
      return Election.UNSETTLED;
    }
    if (!inputs.described()) {
      // After a merge each new report awaits its acknowledgement, which must not end the bid.
      return replica.report().chosen() && node.equals(winner)
          ? Election.CHOSEN
          : Election.UNSETTLED;
    }
    if (winner == null) {
      boolean excluded =
          ownership.table().standings().excluded(replica.ips().getFirst()).contains(node);
      return excluded ? Election.YIELD_SOON : Election.OPEN;
    }
    boolean passes = delay == null || delay.byPrimaryRule();
    if (winner.equals(node)) {
      return passes ? Election.CHOSEN : delayed(replica, service, Objects.requireNonNull(delay));
    }
    if (!passes || !leased) {
      return Election.OPEN;
    }
    // The successor must wait for onRelease anyway, so a link that soon returns costs no move.
    boolean linkless =
        !hasLink(service, self) || replica.ips().stream().anyMatch(links::isStranded);
    return replica.state().role().leads() && linkless ? Election.YIELD_SOON : Election.YIELD;
  }

  /** Judges an election that this host has won, while another claim rule holds the claim back. */
  private static Election delayed(
      Replica replica, ServicePlan service, OwnershipReconciler.Delay delay) {
    return switch (delay.reason()) {
      case ASKING -> replica.state().role().leads() ? Election.CHOSEN : Election.OPEN;
      case ANSWERED_ELSEWHERE -> Election.YIELD_SOON;
      case NO_MAJORITY -> service.unique() ? Election.YIELD_SOON : Election.OPEN;
      default -> Election.OPEN;
    };
  }

  private boolean hasLink(ServicePlan service, NodeFacts self) {
    return !Collections.disjoint(service.linksOf(node), self.usableLinks());
  }

  /** Whether this host has a working link to the service's clients. */
  boolean reachesClients(Replica replica) {
    ServicePlan service = replica.service();
    NodeFacts self = inputs.self();
    IpRanking ranking = ownership.table().rankings().get(replica.ips().getFirst());
    if (service == null || self == null || ranking == null) {
      return true;
    }
    Set<String> dead = linkChecks.unwitnessed();
    boolean silent =
        !dead.isEmpty()
            && links.resolve(service.linksOf(node)).values().stream().allMatch(dead::containsAll);
    return hasLink(service, self)
        && !ranking.demand().touches(self.lastResortFor())
        && !silent
        && replica.ips().stream().noneMatch(links::isStranded);
  }
}
