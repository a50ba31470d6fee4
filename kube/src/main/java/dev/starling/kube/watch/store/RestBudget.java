package dev.starling.kube.watch.store;

import java.util.concurrent.TimeUnit;

/**
 * Limits the handing on of snapshots, and so planning, to about a tenth of the time.
 *
 * <p>In a large cluster, some object changes all the time, and each change causes a plan of all
 * IPs. Without rests, planning would take a whole core on every node. So each piece of work incurs
 * a debt of rest, which idle time pays off. A debt within the allowance delays nothing, so that a
 * short burst of changes after a quiet time is planned at once. {@code RestBudgetTest} shows both.
 */
public final class RestBudget {
  private static final int REST_PER_WORK = 10;
  private static final long REST_MILLIS_MAX = 2_000;

  private final long allowance;
  private long debt;

  /** Creates a budget that lets {@code burstMillis} of work follow a quiet time without a rest. */
  public RestBudget(long burstMillis) {
    allowance = REST_PER_WORK * burstMillis;
  }

  /** Returns how long to rest after work that began {@code idleNanos} after the previous work. */
  public long restMillis(long idleNanos, long workNanos) {
    long unpaid = Math.max(0, debt - TimeUnit.NANOSECONDS.toMillis(idleNanos));
    long incurred = TimeUnit.NANOSECONDS.toMillis(REST_PER_WORK * workNanos);
    debt = Math.min(unpaid + incurred, allowance + REST_MILLIS_MAX);
    return Math.max(0, debt - allowance);
  }
}
