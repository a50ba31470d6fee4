package dev.starling.core.absence.stall;

import dev.starling.membership.Stall;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stalls of peers that this speaker has observed, and the stall grace that it would get itself.
 * {@link StallGrace} writes it for the status and the metrics. Immutable.
 *
 * <p>A <i>stall</i> is a silence of a speaker whose host still answers. Within the grace it changes
 * no view and moves no IP, so without this list an operator would not see that a node keeps
 * stalling, or that a firewall denies it the grace.
 *
 * @param graceNanos the grace that the members have agreed on for this speaker; 0 for none
 * @param obstacle why it is 0 or would not apply; empty if it applies
 * @param latest the running and the latest stalls, newest first
 */
public record StallStatus(long graceNanos, String obstacle, List<Entry> latest) {
  /** The state before the first step. */
  public static final StallStatus NONE = new StallStatus(0, "", List.of());

  private static final int LATEST_MAX = 32;

  /**
   * One stall of a peer.
   *
   * @param lastedNanos its length, once it has ended
   */
  public record Entry(String node, Stall.Phase phase, long sinceNanos, long lastedNanos) {
    /** Returns the length so far. */
    public long millis(long nowNanos) {
      return (phase == Stall.Phase.STALLED ? nowNanos - sinceNanos : lastedNanos) / 1_000_000;
    }

    /** Returns the word for the log, the status and the metrics. */
    public String outcome() {
      return switch (phase) {
        case LATE, STALLED -> "running";
        case RESUMED -> "resumed";
        case EXPIRED -> "expired";
        case HOST_SILENT -> "host-silent";
        case REVOKED -> "revoked";
      };
    }
  }

  /** Returns how long the peers would wait for this speaker; 0 for no longer than the timeout. */
  public long effectiveNanos() {
    return obstacle.isEmpty() ? graceNanos : 0;
  }

  /** Returns this status with {@code entry} in place of its node's running stall. */
  StallStatus with(Entry entry) {
    Stream<Entry> others = without(entry.node).latest.stream();
    return new StallStatus(
        graceNanos, obstacle, Stream.concat(Stream.of(entry), others).limit(LATEST_MAX).toList());
  }

  /** Returns this status without the running stall of {@code node}. */
  StallStatus without(String node) {
    return new StallStatus(
        graceNanos,
        obstacle,
        latest.stream()
            .filter(it -> it.phase != Stall.Phase.STALLED || !it.node.equals(node))
            .toList());
  }
}
