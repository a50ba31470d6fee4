package dev.starling.frr.daemon;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Where FRR is, and how long it outlives a frozen speaker.
 *
 * @param programs the folder of bgpd, bfdd and zebra; unused if the guard is external
 * @param sockets the folder of the sockets; null for the first free one under /run/starling
 * @param external whether the guard runs in another container that shares {@code sockets}
 * @param timeout how long a lease lasts without a renewal
 */
public record GuardOptions(
    Path programs, @Nullable Path sockets, boolean external, Duration timeout) {
  /** Two renewals fit into the shortest lease. */
  public static final Duration TIMEOUT_MIN = Duration.ofMillis(200);

  public static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  public GuardOptions {
    if (external && sockets == null) {
      throw new IllegalArgumentException("an external guard needs a folder for the sockets");
    }
    if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("the guard's timeout must be from 200ms to 1h");
    }
  }
}
