package dev.starling.core.ownership;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.View;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Delays a claim until the lease of a departed member must have expired.
 *
 * <p>A member that has left the view may be alive. Suppose that n1's firewall starts to reject
 * heartbeats. That looks like a crash, so n2 and n3 evict n1 at once, while n1's lease still lets
 * it answer. Without a delay, n2 would claim n1's unique IP, and two nodes would serve it. A merge
 * under packet loss can leave a live member out too. SpeakerSuccessionTest has each case.
 *
 * <p>A member that enough observers found silent loses its lease one timeout after it was last
 * heard. After a power cut that time has passed already, so the failover loses nothing. Any other
 * member keeps its lease until one timeout after a quorum has left the old view. Unique IPs wait
 * for both. Other IPs prefer a short overlap to an outage, and wait only for a member that a merge
 * left out, for one timeout.
 */
public final class FencingDelay {
  private final long leaseNanos;

  /** When each suspected member was last heard; {@code NEVER} if it was not found silent. */
  private final SortedMap<String, Long> heardNanos = new TreeMap<>();

  private final SortedSet<String> leftOut = new TreeSet<>();
  private long endsNanos = NEVER;
  private long leftOutEndsNanos = NEVER;
  private boolean awaitsQuorum = true;
  private boolean guarded;
  private boolean merged;

  /** A lease ends at most {@code leaseNanos} after its speaker was last heard. */
  FencingDelay(long leaseNanos) {
    this.leaseNanos = leaseNanos;
  }

  public void suspected(String node, Event.Suspected suspected) {
    boolean silent = suspected.silent() && suspected.lastHeardNanos() != 0;
    heardNanos.put(node, silent ? suspected.lastHeardNanos() : NEVER);
  }

  /**
   * Sets whether {@code UniqueGuard}, and not this class, makes unique IPs wait for the leases of
   * the members that leave from now on.
   */
  void leaveDeparturesToGuard(boolean sparse) {
    guarded = sparse;
  }

  /**
   * The node has not confirmed the view that now ends. Its lease may rest on the observers of an
   * earlier view, of which too few have found it silent.
   */
  void laggedBehind(String node) {
    heardNanos.replace(node, NEVER);
  }

  public void unsuspected(String node) {
    heardNanos.remove(node);
  }

  /**
   * Records a new view, and starts the delays that let the leases of departed members expire before
   * their IPs are claimed. The class comment says which IPs wait. A drained member causes no delay.
   *
   * @param leavers the last description of each node that has left
   * @param nodes the nodes of the view
   * @param complete whether the view has every expected node
   */
  void viewInstalled(
      View view,
      SortedMap<String, Description> leavers,
      Collection<String> nodes,
      boolean complete,
      long nowNanos) {
    leftOut.removeAll(nodes);
    // After a start or a merge with nodes missing, wait for a quorum: a node that has never shared
    // a view with this speaker may have a lease too.
    awaitsQuorum = !complete && (awaitsQuorum || view.isMerge());
    merged = !complete && (merged || view.isMerge());
    leavers.forEach(
        (node, last) -> {
          Long heard = heardNanos.get(node);
          if (last.draining()) {
            return;
          }
          if (!guarded) {
            awaitLease(heard);
          }
          if (heard == null && view.isMerge()) {
            leftOut.add(node);
            leftOutEndsNanos = nowNanos + leaseNanos;
          }
        });
    heardNanos.keySet().retainAll(nodes);
  }

  private void awaitLease(@Nullable Long heard) {
    if (heard == null || heard == NEVER) {
      awaitsQuorum = true;
    } else {
      endsNanos = later(endsNanos, heard + leaseNanos);
    }
  }

  private static long later(long knownNanos, long nanos) {
    return knownNanos == NEVER || nanos - knownNanos > 0 ? nanos : knownNanos;
  }

  /** Whether a node outside the view may still answer for a unique IP. */
  boolean isOpen(long nowNanos) {
    return awaitsQuorum || !hasCome(endsNanos, nowNanos);
  }

  /** Whether the wait follows a merge, so that this speaker may have missed the last move. */
  boolean followsMerge() {
    return merged;
  }

  /** Returns the nodes that a merge has left out, and that may still answer for any IP. */
  SortedSet<String> leftOut(long nowNanos) {
    return hasCome(leftOutEndsNanos, nowNanos) ? new TreeSet<>() : new TreeSet<>(leftOut);
  }

  private static boolean hasCome(long nanos, long nowNanos) {
    return nanos == NEVER || nanos - nowNanos <= 0;
  }

  /**
   * Ends the waits that are over.
   *
   * @param quorum whether a quorum is known to have left the old view
   */
  void update(boolean quorum, long nowNanos) {
    if (awaitsQuorum && quorum) {
      awaitsQuorum = false;
      endsNanos = later(endsNanos, nowNanos + leaseNanos);
    }
    if (hasCome(endsNanos, nowNanos)) {
      endsNanos = NEVER;
    }
    merged &= isOpen(nowNanos);
    if (hasCome(leftOutEndsNanos, nowNanos)) {
      leftOutEndsNanos = NEVER;
      leftOut.clear();
    }
  }

  long deadlineNanos() {
    return Instants.earlier(endsNanos, leftOutEndsNanos);
  }
}
