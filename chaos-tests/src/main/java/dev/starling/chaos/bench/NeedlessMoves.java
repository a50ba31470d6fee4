package dev.starling.chaos.bench;

import dev.starling.chaos.netns.Disturbance;
import dev.starling.chaos.netns.Patience;
import java.util.Locale;

/**
 * How often a disturbance moved the IP away from its fit owner.
 *
 * @param moved the runs in which another node announced the IP or served the client
 */
record NeedlessMoves(String product, Disturbance disturbance, int moved, int runs) {
  /** A product may act on a disturbance after its end. */
  private static final long AFTERMATH_MILLIS = 2_000;

  /** Lets each run meet a product's heartbeats at another point of their interval. */
  private static final long SHIFT_MILLIS = 1_000;

  /** Disturbs a steady bed {@code runs} times, and waits until it is steady after each. */
  static NeedlessMoves measure(Bed bed, String product, Disturbance disturbance, int runs) {
    int moved = 0;
    for (int run = 0; run < runs; run++) {
      Patience.pause(SHIFT_MILLIS * run / runs);
      long struck = disturbance.strike(bed.network(), bed.plan());
      Patience.pause(AFTERMATH_MILLIS);
      Steady.await(bed);
      if (bed.since(struck).departuresFrom(bed.plan().firstOwner(), struck, System.nanoTime())
          > 0) {
        moved++;
      }
    }
    return new NeedlessMoves(product, disturbance, moved, runs);
  }

  /** The name of a disturbance in the JSON file. */
  static String word(Disturbance disturbance) {
    return disturbance.name().toLowerCase(Locale.ROOT);
  }

  /** The title of its row. */
  static String title(Disturbance disturbance) {
    return switch (disturbance) {
      case FIREWALL -> "firewall reload on a standby, then on the owner: runs that move the IP";
      case SWITCH -> "switch passes nothing for 0.5 s: runs that move the IP";
    };
  }
}
