package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Kind;
import java.util.List;

/**
 * What a round of a soak adds to the observations. Its speakers have one service and no restart
 * grace, and each IP is asked for every 10 ms.
 *
 * @param steady when the speakers had recovered, and the calm time began
 * @param takeoverMillis for each IP, from the round's only fault to another host's announcement
 * @param logBytes the most that one speaker wrote
 * @param coreWaitMillis how long a speaker's thread waited for a core, on average
 */
public record Round(
    double steady, List<Double> takeoverMillis, long logBytes, double coreWaitMillis) {
  static final int QUESTION_MILLIS = 10;

  /** A higher mean includes waits of hundreds of milliseconds. */
  private static final double STARVED_MILLIS = 3;

  /** How long two hosts may answer because of a fault; the manual gives the reasons. */
  public static int overlapMillis(Kind kind) {
    return switch (kind) {
      case STOP, DRAIN -> 50;
      case LOSS -> 100;
      case SPLIT -> 150;
      default -> 0;
    };
  }

  /** Whether the machine was overloaded. */
  public boolean starved() {
    return coreWaitMillis > STARVED_MILLIS;
  }
}
