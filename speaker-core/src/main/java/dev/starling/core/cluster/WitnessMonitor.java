package dev.starling.core.cluster;

import dev.starling.core.LinkState;
import dev.starling.core.step.links.Uplinks;
import dev.starling.core.step.time.Instants;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Probes the <i>witnesses</i> while this speaker is alone or about to be, and tells {@link
 * IsolationDetector} which links work. A witness is a host outside the group, usually the router.
 *
 * <p>If n2 stops hearing n1, a witness's reply shows that n1 has failed, and not n2's switch port.
 * Without the probes, n2 behind a dead port with a carrier would claim all IPs. A link without a
 * witness is judged by its carrier, which says nothing about the other links.
 *
 * <p>A reply counts for 0.35 s, so one or two lost probes change nothing. Suppose that n2's loop is
 * late, and has not sent its probes or read the replies. That is no silence of the witness, and
 * must not make a lone owner release its IPs. So the last reply counts for longer, by up to about a
 * second. See {@code WitnessMonitorTest}.
 */
final class WitnessMonitor {
  static final long PROBE_INTERVAL_NANOS = 100_000_000L;

  /** How long a witness's reply is valid. */
  static final long FRESH_NANOS = 350_000_000L;

  /** The most that a late event loop may extend the validity of a witness's reply. */
  static final long EXTENSION_MAX_NANOS = 3 * FRESH_NANOS;

  /** Which links are known to work. */
  enum Verdict {
    NONE,
    /**
     * Only the links that have no witness, or that another reply has shown to work. The witnesses
     * of the remaining links do not answer.
     */
    UNWITNESSED,
    ALL
  }

  private Verdict verdict = Verdict.NONE;
  private boolean probing;
  private long probingSinceNanos;
  private long nextProbeNanos;
  private long heardNanos;
  private long discardedNanos = Instants.NEVER;
  private boolean heard;
  private boolean behind;
  private boolean wasFresh;
  private long extensionNanos;

  boolean answers() {
    return verdict != Verdict.NONE;
  }

  Verdict verdict() {
    return verdict;
  }

  /** Whether a witness has answered lately. */
  boolean isFresh(long nowNanos) {
    return heard && nowNanos - heardNanos <= FRESH_NANOS + extensionNanos;
  }

  /** Whether the witnesses have had the time to answer, and none does. */
  boolean isSilent(long nowNanos) {
    return probing && nowNanos - probingSinceNanos > FRESH_NANOS && !isFresh(nowNanos);
  }

  /** Whether the witnesses have missed the last probe. */
  boolean isOverdue(long nowNanos) {
    long sinceNanos = heard ? Instants.later(heardNanos, probingSinceNanos) : probingSinceNanos;
    return probing && nowNanos - sinceNanos > PROBE_INTERVAL_NANOS * 5 / 4;
  }

  boolean isProbing() {
    return probing;
  }

  /** Takes the last reply on a link. One from before the probes began says nothing of the fault. */
  void heard(long arrivedNanos) {
    if (isDiscarded(arrivedNanos)
        || (heard && arrivedNanos - heardNanos <= 0)
        || (probing && arrivedNanos - probingSinceNanos < 0)) {
      return;
    }
    heard = true;
    heardNanos = arrivedNanos;
    extensionNanos = 0;
  }

  private boolean isDiscarded(long arrivedNanos) {
    return discardedNanos != Instants.NEVER && arrivedNanos - discardedNanos <= 0;
  }

  /** Discards the replies that arrived until {@code nanos}, and replaces one by a new probe. */
  void discardUntil(long nanos, long nowNanos) {
    discardedNanos = nanos;
    if (heard && isDiscarded(heardNanos)) {
      heard = false;
      wasFresh = false;
      nextProbeNanos = nowNanos;
    }
  }

  /**
   * Records that the event loop is behind and may have missed replies, so the witness's last reply
   * stays valid for longer.
   */
  void fellBehind() {
    behind = true;
  }

  /**
   * Updates the verdict, and returns the links whose witnesses must be probed now.
   *
   * @param needed false to stop probing and discard the last reply
   * @param proven tests for the links that are known to work without their witness
   */
  List<String> update(boolean needed, Uplinks uplinks, Predicate<LinkState> proven, long nowNanos) {
    if (behind && wasFresh) {
      extensionNanos = Math.min(nowNanos - heardNanos, EXTENSION_MAX_NANOS);
    } else if (wasFresh && Instants.hasCome(nextProbeNanos, nowNanos)) {
      // The witness cannot have answered a probe that a late loop has not sent.
      long lateNanos = nowNanos - Instants.later(nextProbeNanos, heardNanos);
      extensionNanos = Math.min(extensionNanos + lateNanos, EXTENSION_MAX_NANOS);
    }
    behind = false;
    wasFresh = needed && isFresh(nowNanos);
    if (!needed) {
      verdict = Verdict.NONE;
      probing = false;
      heard = false;
      return List.of();
    }
    if (!probing) {
      probing = true;
      probingSinceNanos = nowNanos;
      nextProbeNanos = nowNanos;
    }
    verdict = judge(uplinks, proven, nowNanos);
    if (!Instants.hasCome(nextProbeNanos, nowNanos)) {
      return List.of();
    }
    nextProbeNanos = nowNanos + PROBE_INTERVAL_NANOS;
    return uplinks.links().stream()
        .filter(l -> l.usable() && l.witness())
        .map(LinkState::name)
        .toList();
  }

  long deadlineNanos() {
    return probing ? nextProbeNanos : Instants.NEVER;
  }

  /* One reply counts for all links, because configured witnesses are probed on each link. */
  private Verdict judge(Uplinks uplinks, Predicate<LinkState> proven, long nowNanos) {
    Collection<LinkState> links = uplinks.links();
    boolean unwitnessed =
        uplinks.router()
            || links.stream().anyMatch(l -> l.usable() && (!l.witness() || proven.test(l)));
    boolean witnessed = links.stream().anyMatch(l -> l.usable() && l.witness() && !proven.test(l));
    if (witnessed ? isFresh(nowNanos) : unwitnessed) {
      return Verdict.ALL;
    }
    return unwitnessed ? Verdict.UNWITNESSED : Verdict.NONE;
  }
}
