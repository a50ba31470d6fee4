package dev.starling.core.ownership.placement;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * This node's latest standing, and each earlier one that a peer may still elect by.
 *
 * <p>Suppose that n1 recovers, and its new standing wins an IP from n2. n2 answers until that
 * standing arrives. So n1 keeps its earlier standing too, and elects by the worse of the two until
 * all peers have acknowledged. Otherwise both would answer in between. An earlier standing also
 * ends after a deadline, so that a silent peer cannot block a claim. PlacementSimTest shows this
 * with flapping checks.
 */
final class UnacknowledgedStandings {
  private static final int EARLIER_MAX = 16;

  private record Earlier(Standing standing, long endNanos) {}

  private final List<Earlier> earlier = new ArrayList<>();
  private Standing latest = Standing.NEUTRAL;

  Standing latest() {
    return latest;
  }

  /** Returns whether the standing is a change. */
  boolean replace(Standing next, long nowNanos) {
    if (next.equals(latest)) {
      return false;
    }
    if (earlier.size() == EARLIER_MAX) {
      // The oldest stays: a peer that has acknowledged nothing most likely has that one.
      earlier.remove(1);
    }
    earlier.add(new Earlier(latest, nowNanos + Delays.GAIN_NANOS));
    latest = next;
    return true;
  }

  /**
   * Forgets the earlier standings that need no more waiting, and returns whether there were any.
   */
  boolean expire(BooleanSupplier acknowledged, long nowNanos) {
    if (earlier.isEmpty()) {
      return false;
    }
    boolean all = acknowledged.getAsBoolean();
    return earlier.removeIf(each -> all || Instants.hasCome(each.endNanos, nowNanos));
  }

  /** Returns them all, oldest first. */
  List<Standing> all() {
    return Stream.concat(earlier.stream().map(Earlier::standing), Stream.of(latest)).toList();
  }

  long deadlineNanos() {
    return earlier.isEmpty() ? Instants.NEVER : earlier.getFirst().endNanos;
  }
}
