package dev.starling.membership.detect;

import dev.starling.membership.Stall;
import org.jspecify.annotations.Nullable;

/** What one observer knows about the kernel of one member, during one silence of its speaker. */
final class KernelWatch {
  /**
   * The kernel is silent after this many missed probes. A time limit instead would make a pause of
   * the observer look like a dead host.
   */
  private static final int MISSES = 3;

  /**
   * When a kernel replies after missed probes, this many more replies are needed to prove a stall.
   * If only the path was cut, the speaker acknowledges a heartbeat before then.
   */
  private static final int REPLIES_AFTER_CUT = 3;

  /** When the observed speaker was last heard. */
  final long sinceNanos;

  /** When the next probe is due. */
  long dueNanos;

  /** The last phase that was reported to our own speaker, or null. */
  Stall.@Nullable Phase reportedPhase;

  boolean revoked;

  /** Whether our speaker has found that the kernel answers no ARP or NDP either. */
  boolean linksSilent;

  /** Whether this observer was cut off in this silence, so that it may have been evicted. */
  boolean cutOff;

  private long heardNanos;
  private int probes;
  private int lastAnswered;
  private int repliesNeeded;

  KernelWatch(long sinceNanos, long dueNanos) {
    this.sinceNanos = sinceNanos;
    heardNanos = sinceNanos;
    this.dueNanos = dueNanos;
  }

  /** Counts a probe, and returns its index. */
  int probed() {
    return ++probes;
  }

  int lastProbe() {
    return probes;
  }

  void replied(int probe, long sentNanos) {
    if (probe > lastAnswered) {
      boolean healed = probe - lastAnswered > (lastAnswered == 0 ? 1 : MISSES);
      repliesNeeded = healed ? REPLIES_AFTER_CUT : Math.max(0, repliesNeeded - 1);
      lastAnswered = probe;
      heardNanos = sentNanos;
    }
  }

  /** Whether the kernel has replied in this silence, and has not fallen silent since. */
  boolean answers() {
    return lastAnswered > 0 && !isSilent();
  }

  boolean isSilent() {
    return probes - lastAnswered > MISSES;
  }

  /** Whether the kernel's replies show a stalled speaker, and not a path that has just healed. */
  boolean provesStall() {
    return lastAnswered > 0 && !revoked && !cutOff && repliesNeeded == 0;
  }

  /** When the host was last known to run. */
  long heardNanos() {
    return heardNanos;
  }
}
