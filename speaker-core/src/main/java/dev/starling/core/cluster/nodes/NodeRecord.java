package dev.starling.core.cluster.nodes;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What this speaker knows of one node. It outlasts views and merges.
 *
 * <p>When n1 leaves the view, the member table forgets it. But the rules that keep n1's IPs for it
 * must still know its host's addresses, whether it restarts, and whether it has really failed. For
 * example, a merge may omit n1 only because its reply was late. Without {@link #runsOutside}, its
 * peers would take that for a failure and claim IPs that n1 still serves. {@link NodeRecords} keeps
 * the records, and drops the empty ones.
 */
public final class NodeRecord {
  final long hash;

  /** Null until a speaker of the node has described itself, and once the node is not expected. */
  @Nullable DescribedHost lastKnown;

  /** A new speaker may join before a view has dropped the old one. Each view drops the others. */
  final Map<MemberId, SpeakerRecord> speakers = new TreeMap<>();

  /**
   * Whether a merge has omitted it, although this side did not suspect it. A view in which the node
   * is present or not expected resets this and the next.
   */
  boolean leftOut;

  long heardOutsideNanos = Instants.NEVER;

  /** It lasts until the next speaker has settled, so a starting one may be a member meanwhile. */
  @Nullable InGrace grace;

  NodeRecord(long hash) {
    this.hash = hash;
  }

  /**
   * Records a hello from outside the view, and returns whether it is the first for a while. Only
   * the first earns the node time to merge, or a speaker that never merges would keep its IPs
   * reserved for ever.
   */
  public boolean recordHello(long nowNanos) {
    boolean first =
        heardOutsideNanos == Instants.NEVER || nowNanos - heardOutsideNanos > Delays.REJOIN_NANOS;
    heardOutsideNanos = nowNanos;
    return first;
  }

  /** Whether a speaker of the node is known to run outside the view. */
  public boolean runsOutside(long nowNanos) {
    return leftOut
        || (heardOutsideNanos != Instants.NEVER
            && nowNanos - heardOutsideNanos < Delays.RESUME_NANOS);
  }

  public void leftOutOfMerge() {
    leftOut = true;
  }

  void forgetAbsence() {
    leftOut = false;
    heardOutsideNanos = Instants.NEVER;
  }

  boolean isEmpty() {
    return lastKnown == null
        && speakers.isEmpty()
        && grace == null
        && !leftOut
        && heardOutsideNanos == Instants.NEVER;
  }
}
