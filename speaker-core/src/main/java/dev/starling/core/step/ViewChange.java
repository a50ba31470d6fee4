package dev.starling.core.step;

import dev.starling.core.Description;
import dev.starling.membership.View;
import java.util.SortedMap;

/**
 * What a new view means for this speaker, judged once for all parts.
 *
 * @param nanos when the view was installed
 * @param leavers the last description of each node whose member has left
 * @param orderly whether every member that left has drained or is restarting; true if none left
 * @param hadQuorum whether this speaker's previous view had a quorum, and no peer can have taken
 *     over its IPs since
 * @param complete whether the view has every expected node
 * @param carriesOver whether this speaker was on the smaller side of a merge, and keeps the IPs
 *     that the other side does not serve
 */
public record ViewChange(
    View view,
    long nanos,
    SortedMap<String, Description> leavers,
    boolean orderly,
    boolean hadQuorum,
    boolean complete,
    Resettling resettling,
    boolean carriesOver) {

  /** Whether the speaker must settle again before it claims anything. */
  public enum Resettling {
    NONE,
    /** The speaker has no lease and may be cut off, so it waits for a witness or a quorum. */
    UNTIL_CONNECTED,
    /** The other side of a merge may have taken its IPs, so the speaker settles like a new one. */
    FULL
  }
}
