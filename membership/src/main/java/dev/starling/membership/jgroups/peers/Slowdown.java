package dev.starling.membership.jgroups.peers;

/**
 * How much a speaker slows its work for absent hosts, judged by how late that work begins. Each
 * absent host makes work, and too much work keeps hosts absent, so a late speaker must do less.
 *
 * <p>The idea is Lifeguard's local health multiplier (Dadgar, Phillips, Currey 2018, section IV).
 */
public final class Slowdown {
  /** At the usual 50 ms, a hello's echo then still renews a proof several times before it ends. */
  public static final int SLOWDOWN_MAX = 8;

  /** Several slices of the kernel's scheduler, and more than a young garbage collection. */
  private static final long LATE_NANOS = 15_000_000;

  private static final long RECOVERY_NANOS = 3_000_000_000L;

  /** Up to this size, the work for absent hosts is too small to keep any of them absent. */
  static final int SMALL_CLUSTER = 5;

  private static final long CROWD_MILLIS_MAX = 5_000;

  private int factor = 1;
  private long changedNanos;

  /** Records that a timer ran {@code lateNanos} after it was due. Lateness doubles the slowdown. */
  public synchronized void ran(long lateNanos, long nowNanos) {
    if (lateNanos >= LATE_NANOS) {
      factor = Math.min(2 * factor(nowNanos), SLOWDOWN_MAX);
      changedNanos = nowNanos;
    }
  }

  /** Returns how much longer a speaker with this slowdown waits for so many hosts to answer. */
  public static long crowdMillis(int slowdown, int hosts) {
    int late = Math.clamp(slowdown, 1, SLOWDOWN_MAX) - 1;
    return Math.clamp(25L * late * (hosts - SMALL_CLUSTER), 0, CROWD_MILLIS_MAX);
  }

  /** Returns a factor from 1 to {@link #SLOWDOWN_MAX}, which halves after each 3 s on time. */
  public synchronized int factor(long nowNanos) {
    return Math.max(1, factor >> Math.clamp((nowNanos - changedNanos) / RECOVERY_NANOS, 0, 30));
  }
}
