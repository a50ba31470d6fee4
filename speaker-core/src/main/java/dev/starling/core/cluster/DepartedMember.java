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

/*
 * Why the result of endNanos is safe. A member answers for a unique IP only while it has both its
 * quorum lease and the lease from its observers, so it stops when the first of them ends.
 *
 * The quorum lease has ended QuorumDemand.TIMEOUTS after a quorum confirmed the view without the
 * member (detect.QuorumLease). That covers a partition that keeps the member with its observers.
 *
 * The observers' lease has ended one timeout after a quorum of the member's observers last heard
 * it, if they never renew it (detect.Lease). An observer that has installed the view without the
 * member never does. The member may be in any view of this speaker's chain since the last one that
 * it confirmed, so the condition must be true for its observers in each of those views. A new
 * observer grants a lease in advance for less than a timeout, hence one more timeout for each such
 * view. In a view outside the chain the member's lease is not extended.
 */

/** A member that has left the view, and may still have a valid lease for a unique IP. */
final class DepartedMember {
  final MemberId member;
  final ViewChain.Link without;
  private final List<ViewChain.Link> possible = new ArrayList<>();
  private final long timeoutNanos;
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
        // The member joined after this view. Before that it had no lease, or an earlier Departure
        // covers that lease.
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
