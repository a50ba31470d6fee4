package dev.starling.speaker.core.placement;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.cluster.LocalMemberState;
import dev.starling.speaker.core.time.Instants;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The moments in which the standings alone do not justify a claim. */
public final class ClaimDelays {
  /** A shorter silence is the check that follows the death of the only peer. */
  private static final long ISOLATION_NANOS = 500_000_000L;

  /** How long the members of a merged view may take to settle again. */
  private static final long SETTLE_NANOS = 500_000_000L;

  /** How long a speaker that was isolated waits for the merge with its peers. */
  private static final long MERGE_NANOS = 1_000_000_000L;

  /**
   * The IPs that this node may keep, but not claim, at the moment.
   *
   * @param unique whether those are all IPs with the policy {@code unique}
   * @param settling the peers that settle again after a merge; their IPs are kept free for them
   */
  public record Delayed(boolean unique, SortedSet<ServiceIp> ips, SortedSet<String> settling) {
    static final Delayed NONE =
        new Delayed(false, Collections.emptySortedSet(), Collections.emptySortedSet());

    /** Returns these delays, and those of {@code more}. */
    public Delayed and(SortedSet<ServiceIp> more) {
      if (ips.isEmpty()) {
        return more.isEmpty() ? this : new Delayed(unique, more, settling);
      }
      SortedSet<ServiceIp> both = new TreeSet<>(ips);
      both.addAll(more);
      return new Delayed(unique, both, settling);
    }

    public boolean covers(ServiceIp ip, ServicePlan service) {
      return (unique && service.unique()) || ips.contains(ip);
    }
  }

  private long silentNanos = Instants.NEVER;
  private long settleEndNanos = Instants.NEVER;
  private long returnEndNanos = Instants.NEVER;
  private long switchEndNanos = Instants.NEVER;
  private SortedSet<ServiceIp> notHeld = Collections.emptySortedSet();

  /**
   * An older member has joined or left. Each member learns that at another moment, and two of them
   * may elect by different rules until then.
   */
  void rulesSwitched(long nowNanos) {
    switchEndNanos = nowNanos + LocalMemberState.GAIN_NANOS;
  }

  /** The side that settles again after a merge may be the one that has been serving. */
  void merged(long nowNanos) {
    settleEndNanos = nowNanos + SETTLE_NANOS;
  }

  /**
   * This node is alone, and cannot serve {@code impaired} properly. The same fault may have cut it
   * from its peers, so they get a head start: two claims at once would promote both nodes.
   */
  void lostPeers(SortedSet<ServiceIp> impaired, long nowNanos) {
    if (!impaired.isEmpty()) {
      notHeld = impaired;
      returnEndNanos = nowNanos + SETTLE_NANOS;
    }
  }

  /**
   * Follows the isolation. The peer that served meanwhile may yield before the merge, which would
   * leave its IPs to the node that returns.
   *
   * @param unheld returns the IPs that must wait
   */
  void update(
      boolean mayClaim, boolean alone, Supplier<SortedSet<ServiceIp>> unheld, long nowNanos) {
    if (mayClaim && silentNanos != Instants.NEVER && nowNanos - silentNanos >= ISOLATION_NANOS) {
      notHeld = unheld.get();
      returnEndNanos = notHeld.isEmpty() ? Instants.NEVER : nowNanos + MERGE_NANOS;
    }
    silentNanos = mayClaim ? Instants.NEVER : Instants.earlier(silentNanos, nowNanos);
    if (!alone || Instants.hasCome(returnEndNanos, nowNanos)) {
      returnEndNanos = Instants.NEVER;
      notHeld = Collections.emptySortedSet();
    }
    if (Instants.hasCome(settleEndNanos, nowNanos)) {
      settleEndNanos = Instants.NEVER;
    }
    if (Instants.hasCome(switchEndNanos, nowNanos)) {
      switchEndNanos = Instants.NEVER;
    }
  }

  Delayed delayed(SortedSet<String> settling) {
    return deadlineNanos() == Instants.NEVER
        ? Delayed.NONE
        : new Delayed(
            switchEndNanos != Instants.NEVER,
            notHeld,
            settleEndNanos == Instants.NEVER ? Collections.emptySortedSet() : settling);
  }

  long deadlineNanos() {
    return Instants.earlier(settleEndNanos, Instants.earlier(returnEndNanos, switchEndNanos));
  }
}
