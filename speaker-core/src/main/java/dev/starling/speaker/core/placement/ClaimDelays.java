package dev.starling.speaker.core.placement;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.time.Delays;
import dev.starling.speaker.core.time.Instants;
import java.util.Collections;
import java.util.SortedSet;

/** The moments in which the standings alone do not justify a claim. */
public final class ClaimDelays {
  /** How long a lone node leaves the IPs that it cannot serve properly to its peers. */
  private static final long IMPAIRED_NANOS = 500_000_000L;

  /**
   * The IPs that this node may keep, but not claim, at the moment.
   *
   * @param unique whether those are all IPs with the policy {@code unique}
   */
  public record Delayed(boolean unique, SortedSet<ServiceIp> ips) {
    static final Delayed NONE = new Delayed(false, Collections.emptySortedSet());
  }

  private long impairedEndNanos = Instants.NEVER;
  private long switchEndNanos = Instants.NEVER;
  private SortedSet<ServiceIp> impaired = Collections.emptySortedSet();

  /**
   * An older member has joined or left. Each member learns that at another moment, and two of them
   * may elect by different rules until then.
   */
  void rulesSwitched(long nowNanos) {
    switchEndNanos = nowNanos + Delays.GAIN_NANOS;
  }

  /**
   * This node is alone, and cannot serve {@code ips} properly. The same fault may have cut it from
   * its peers, so they get a head start: two claims at once would promote both nodes.
   */
  void lostPeers(SortedSet<ServiceIp> ips, long nowNanos) {
    if (!ips.isEmpty()) {
      impaired = ips;
      impairedEndNanos = nowNanos + IMPAIRED_NANOS;
    }
  }

  void update(boolean alone, long nowNanos) {
    if (!alone || Instants.hasCome(impairedEndNanos, nowNanos)) {
      impairedEndNanos = Instants.NEVER;
      impaired = Collections.emptySortedSet();
    }
    if (Instants.hasCome(switchEndNanos, nowNanos)) {
      switchEndNanos = Instants.NEVER;
    }
  }

  Delayed delayed() {
    return deadlineNanos() == Instants.NEVER
        ? Delayed.NONE
        : new Delayed(switchEndNanos != Instants.NEVER, impaired);
  }

  long deadlineNanos() {
    return Instants.earlier(impairedEndNanos, switchEndNanos);
  }
}
