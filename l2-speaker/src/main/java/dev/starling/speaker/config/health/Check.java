package dev.starling.speaker.config.health;

import dev.starling.speaker.core.health.Penalty;
import dev.starling.speaker.core.health.Thresholds;
import dev.starling.speaker.core.placement.ServiceHealth;
import java.time.Duration;

/**
 * One health check of a service.
 *
 * @param name unique within the service
 * @param onFailure the node's health while the check fails
 * @param weight orders the nodes that are demoted
 */
public record Check(String name, Test test, ServiceHealth onFailure, int weight) {
  /** A check that has no weight. */
  public Check(String name, Test test, ServiceHealth onFailure) {
    this(name, test, onFailure, ServiceHealth.FULL_WEIGHT);
  }

  /** Returns what a failure costs the node. */
  public Penalty penalty() {
    return Penalty.of(onFailure, weight);
  }

  /** What runs, and how its results count. Checks with equal tests share their runs. */
  public record Test(Probe probe, Duration interval, Duration timeout, Thresholds thresholds) {}
}
