package dev.starling.settings.config;

import dev.starling.core.step.time.Durations;
import java.time.Duration;

/**
 * The section {@code connections}.
 *
 * @param drain zero is off
 */
public record ConnectionSettings(Duration drain, boolean reset) {
  public static final ConnectionSettings OFF =
      new ConnectionSettings(Duration.ZERO, /* reset= */ false);

  /** The longest drain. */
  public static final Duration DRAIN_MAX = Duration.ofDays(1);

  public boolean drains() {
    return drain.isPositive();
  }

  /** Whether it has a drain or a reset. */
  public boolean isOn() {
    return drains() || reset;
  }

  /** Returns the drain time as the file would spell it. */
  public String drainText() {
    return Durations.text(drain.toMillis());
  }
}
