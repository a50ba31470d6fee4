package dev.starling.settings.config.health;

import dev.starling.core.health.Penalty;
import dev.starling.core.health.Reruns;
import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.ServiceHealth;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One health check of a service.
 *
 * @param name unique within the service
 * @param onFailure the node's health while the check fails
 * @param weight orders the nodes that are demoted
 * @param standby whether it has {@code when: standby}. It then only tells whether this host is fit
 *     for a promotion, and its failure leaves the node healthy
 */
public record Check(String name, Test test, ServiceHealth onFailure, int weight, boolean standby) {
  /** A check of the node's health. */
  public Check(String name, Test test, ServiceHealth onFailure, int weight) {
    this(name, test, onFailure, weight, /* standby= */ false);
  }

  /** Returns a check with {@code when: standby}. */
  static Check ofStandby(String name, Test test) {
    return new Check(name, test, ServiceHealth.HEALTHY, /* weight= */ 0, /* standby= */ true);
  }

  /** Returns what a failure costs the node. */
  public Penalty penalty() {
    return Penalty.of(onFailure, weight);
  }

  /**
   * What runs, and how its results count. Checks with equal tests share their runs.
   *
   * @param role whether it tells the primary from the replicas
   * @param selects whether it tells the hosts of some other role from the rest
   */
  public record Test(
      CheckProbe probe,
      Duration interval,
      Duration timeout,
      Thresholds thresholds,
      @Nullable Owner owner,
      boolean role,
      boolean selects) {
    /** Whether an application that declines, by status 503 or exit code 1, has no fault. */
    public boolean asksForRole() {
      return role || selects;
    }

    /**
     * Returns how long a verdict may take to follow the application. One that hangs makes each run
     * last until its timeout.
     */
    public Duration lag() {
      return Duration.ofNanos(Reruns.lagNanos(thresholds, interval, timeout));
    }
  }

  /** Limits a test to the owner of a service. */
  public record Owner(String service, Duration startup, Duration backoff) {}
}
