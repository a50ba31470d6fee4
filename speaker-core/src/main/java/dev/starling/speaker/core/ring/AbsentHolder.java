package dev.starling.speaker.core.ring;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.kernel.HolderReport;
import dev.starling.speaker.core.time.Instants;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node whose speaker has left the view. */
public final class AbsentHolder {
  /** A host that is shut down this long after its speaker still has its clients woken. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  public final String node;
  public final HolderReport report;
  final long sinceNanos;

  /** The IPs whose connections it may still have, with the end of each drain. */
  public final Map<Integer, Long> held = new HashMap<>();

  /** What it held when it fell silent; the cause may be this node's own port. */
  final Map<Integer, Long> suspended = new HashMap<>();

  public final Set<ServiceIp> reset = new HashSet<>();
  long forgetNanos;
  public boolean dead;

  /** Whether it left while this node had no speaker, so that it may have served any IP. */
  boolean assumed;

  /** This node's own report when the other left, for as long as that one stays in the ring. */
  @Nullable HolderReport beside;

  /** Since when every member has known that it is gone. */
  long knownNanos;

  /** The wait for that ends well before the rule on its host expires. */
  long knownLimitNanos;

  /** Whether it had handled the last view when it left. */
  boolean upToDate;

  /** The members that have corrected the report. Two would otherwise swap theirs for ever. */
  final Set<String> correctedBy = new HashSet<>();

  /** Whether a ring may have had another absent host when it left. */
  boolean followsAnother;

  @Nullable MemberId speaker;

  /** Whether the same speaker is in the view again, and its report is on the way. */
  boolean merging;

  /** Whether it has merged after it had left the ring, and its rules may not know the ring yet. */
  boolean rejoining;

  /** Whether the same speaker is in the view again. */
  boolean merged;

  /** Whether its host has counted as dead, and so may have rebooted without its rules. */
  boolean wasDead;

  /** Whether its speaker was stalled when it left, so that its host answered then. */
  boolean stalled;

  /** Whether a member has been stalled since it is back, and so may lack it in the ring. */
  boolean missed;

  /** When the wait for such a member ends. */
  long missedLimitNanos = Instants.NEVER;

  AbsentHolder(String node, HolderReport report, long nowNanos) {
    this.node = node;
    this.report = report;

    sinceNanos = nowNanos;
    forgetNanos = nowNanos + REMEMBERED_NANOS;
  }

  /** A host that may have lost its rules passes nothing on, so it goes to the end of the chain. */
  int rank(int key) {
    return report.rank(key) - (wasDead ? Ranks.RANK_MAX + 1 : 0);
  }

  boolean supersedes(AbsentHolder known, int key) {
    boolean later = sinceNanos - known.sinceNanos > RingExits.SKEW_NANOS;
    return report.holds(key)
        && (!known.report.holds(key) || (later && report.rank(key) != known.report.rank(key)));
  }

  boolean hasTailFor(AbsentHolder other) {
    return upToDate && sinceNanos - other.sinceNanos > 0;
  }

  /** A member that has missed the notice of a stop takes it for a crash. */
  boolean mayBeInARing(long nowNanos) {
    return beside != null || nowNanos - sinceNanos < 2 * RingExits.SKEW_NANOS;
  }

  boolean isInRing(int key) {
    return merging || (beside != null && beside.holds(key));
  }

  /** Takes it out of the ring in due time, and returns that time until then. */
  long age(long skewEndNanos, long nowNanos) {
    beside = Instants.hasCome(skewEndNanos, nowNanos) ? null : beside;
    return beside != null ? skewEndNanos : Instants.NEVER;
  }
}
