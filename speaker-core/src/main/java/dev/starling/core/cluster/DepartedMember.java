package dev.starling.core.cluster;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import dev.starling.membership.ObserverRings;
import dev.starling.membership.QuorumDemand;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A member that has left the view, and may still answer for a unique IP. It tells {@link
 * UniqueGuard} when that has certainly ended.
 *
 * <p>Suppose that a partition cuts the owner n1 off together with its four <i>observers</i>, the
 * members that watch its heartbeats. The majority evicts n1, but the observers still renew its
 * lease, so n1 goes on answering. If n2 claimed the IP at once, two hosts would answer for it. If
 * n2 always waited for the longest possible lease, each power cut would cost more than a second.
 * This class therefore computes the earliest safe time. {@code
 * LargeClusterSimTest.theMajorityTakesOverFromAnOwnerThatIsCutOffWithItsObservers} and {@code
 * LargeClusterSimTest.aPowerCutCostsOneTimeout} show both cases.
 *
 * <p><b>Why {@link #endNanos} is safe.</b> A member answers for a unique IP only while it has both
 * its quorum lease and the lease from its observers, so it stops when the first of them ends.
 *
 * <p>The quorum lease has ended {@code QuorumDemand.TIMEOUTS} after a quorum confirmed the view
 * without the member ({@code detect.QuorumLease}). That covers a partition that keeps the member
 * with its observers.
 *
 * <p>The observers' lease has ended one timeout after a quorum of the member's observers last heard
 * it, if they never renew it ({@code detect.Lease}). An observer that has installed the view
 * without the member never does. The member may be in any view of this speaker's {@link ViewChain}
 * since the last one that it confirmed, so the condition must be true for its observers in each of
 * those views. A new observer grants a lease in advance for less than a timeout, hence one more
 * timeout for each such view. In a view outside the chain the member's lease is not extended.
 */
final class DepartedMember {
  final MemberId member;

  /** The first view without the member. */
  final ViewChain.Link without;

  /** The views in which the member may still believe itself to be, newest first. */
  private final List<ViewChain.Link> possible = new ArrayList<>();

  private final long timeoutNanos;

  /** Whether {@link #possible} is complete. If not, only the end of the quorum lease is known. */
  private boolean traced;

  private long quorumEndsNanos = NEVER;

  /**
   * {@code links} are this speaker's views, oldest first; the last is the first without the member.
   */
  DepartedMember(MemberId member, List<ViewChain.Link> links, long timeoutNanos) {
    this.member = member;
    this.timeoutNanos = timeoutNanos;
    without = links.getLast();
    for (int i = links.size() - 2; i >= 0 && !traced; i--) {
      ViewChain.Link link = links.get(i);
      if (!link.view.members().contains(member)) {
        // The member joined after this view. Before that it had no lease, or an earlier
        // DepartedMember covers that lease.
        traced = true;
      } else {
        possible.add(link);
        traced = link.confirmedNanos.containsKey(member);
      }
    }
  }

  /** Whether the member may still be in a view that passes the test {@code views}. */
  boolean mayBeIn(Predicate<ViewChain.Link> views) {
    return !traced || possible.stream().anyMatch(views);
  }

  /** Records that a quorum has confirmed the view without the member. */
  void outvoted(long nowNanos) {
    if (quorumEndsNanos == NEVER) {
      quorumEndsNanos = nowNanos + QuorumDemand.TIMEOUTS * timeoutNanos;
    }
  }

  /**
   * Returns when the member's lease has certainly ended, or NEVER if that is not known yet.
   *
   * @param heardNanos returns when an observer reports to have last heard the member, or NEVER
   */
  long endNanos(ToLongFunction<MemberId> heardNanos) {
    return Instants.earlier(quorumEndsNanos, traced ? observersEndNanos(heardNanos) : NEVER);
  }

  private long observersEndNanos(ToLongFunction<MemberId> heardNanos) {
    // New observers grant a lease in advance. For the last view that the member confirmed, that
    // lease began before the confirmation arrived here.
    long lastNanos = possible.getLast().confirmedNanos.getOrDefault(member, NEVER);
    for (ViewChain.Link link : possible) {
      long nanos = quorumNanos(link.observersOf(member), heardNanos);
      if (nanos == NEVER) {
        return NEVER;
      }
      lastNanos = lastNanos == NEVER || nanos - lastNanos > 0 ? nanos : lastNanos;
    }
    return lastNanos + possible.size() * timeoutNanos;
  }

  /** Returns the time after which a quorum of {@code observers} has not heard the member. */
  private long quorumNanos(Set<MemberId> observers, ToLongFunction<MemberId> heardNanos) {
    List<Long> times = new ArrayList<>();
    for (MemberId observer : observers) {
      long leftNanos = without.confirmedNanos.getOrDefault(observer, NEVER);
      long nanos = Instants.earlier(leftNanos, heardNanos.applyAsLong(observer));
      if (nanos != NEVER) {
        times.add(nanos);
      }
    }
    int quorum = ObserverRings.quorum(observers.size());
    times.sort((one, other) -> Long.signum(one - other));
    return times.size() < quorum ? NEVER : times.get(quorum - 1);
  }
}
