package dev.starling.core.step.hosts;

/**
 * An order to keep probing one host.
 *
 * @param id unique within a speaker's life, so that no late result is taken for that of a new order
 */
public record ProbeOrder(long id, ProbeTarget target, Pace pace) {
  /**
   * How often a host is probed.
   *
   * @param waitNanos how long a probe waits for its reply; the next one follows a miss at once
   * @param restNanos the time from a reply to the next probe
   */
  public record Pace(long waitNanos, long restNanos) {}
}
