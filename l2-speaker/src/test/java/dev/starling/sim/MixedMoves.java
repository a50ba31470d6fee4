package dev.starling.sim;

import dev.starling.histories.script.Line.Limit;
import dev.starling.histories.script.SimulatedKind;
import dev.starling.histories.script.Words;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Judges the promise that a fit owner stays through overlapping faults, from one rest to the next.
 * Without a quorum or a witness it may pause, but each replacement needs an excuse.
 */
final class MixedMoves {
  /** The time that the speakers may need to act on a fault after its end, as in the lab. */
  private static final long REACTION_MILLIS = 5_000;

  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final MixedFaults faults;
  private final MixedExcuses excuses;
  private final long sinceMillis;
  private final int[] promotions;
  private @Nullable Limit allowed;
  private boolean moved;

  /** The host that took the service last. */
  @Nullable MixedHost primary;

  MixedMoves(
      MixedSettings settings,
      List<MixedHost> hosts,
      MixedFaults faults,
      MixedExcuses excuses,
      @Nullable MixedHost primary) {
    this.settings = settings;
    this.hosts = hosts;
    this.faults = faults;
    this.excuses = excuses;
    this.primary = primary;
    sinceMillis = faults.nowMillis();
    promotions = hosts.stream().mapToInt(host -> host.promotions).toArray();
  }

  void allow(Limit limit) {
    allowed = limit;
  }

  /** Returns the primary if it has stayed and has no excuse to leave. */
  @Nullable MixedHost kept() {
    boolean justRested = faults.nowMillis() == sinceMillis;
    return primary != null && (justRested || (!moved && excuse(primary) == null)) ? primary : null;
  }

  /** Checks one moment. */
  void check(List<MixedHost> serving) {
    for (MixedHost host : hosts) {
      boolean promoted = host.promotions > promotions[host.index];
      promotions[host.index] = host.promotions;
      // A replaced primary may answer beside its successor for a moment when it returns.
      boolean serves = serving.contains(host) && !(moved && serving.contains(primary));
      if (host != primary && (promoted || serves)) {
        replaceBy(host);
      }
    }
  }

  private void replaceBy(MixedHost host) {
    MixedHost old = primary;
    String excuse = old == null ? null : excuse(old);
    primary = host;
    moved = true;
    if (excuse != null) {
      excuses.count("move", excuse);
    } else if (old != null) {
      throw new AssertionError(
          "needless move: %s has replaced the fit %s %s"
              .formatted(host, settings.promotes() ? "primary" : "owner", old));
    }
  }

  private @Nullable String excuse(MixedHost old) {
    long recentMillis =
        Math.max(sinceMillis, faults.nowMillis() - REACTION_MILLIS - settings.takeoverMillis());
    if (anySince(recentMillis, fault -> fault.strikes(old) && costs(fault))) {
      return "a fault of the primary";
    }
    if (settings.failsBack()
        && (moved || anySince(sinceMillis, it -> it.ended && it.demotes(settings)))) {
      return "a better host is back";
    }
    if (settings.even() && settings.failsBack()) {
      return "a rebalancing";
    }
    if (allowed != null) {
      return "allow " + Words.of(allowed);
    }
    return hosts.stream().allMatch(host -> host.hasIpsOf(old)) ? null : "the files differ";
  }

  private boolean anySince(long millis, Predicate<MixedFault> test) {
    return faults.all.stream().anyMatch(it -> it.overMillis > millis && test.test(it));
  }

  private boolean costs(MixedFault fault) {
    // In a pair neither side is a majority, and the primary still answers on the segment.
    return fault.isOutage()
        || fault.demotes(settings)
        || fault.kind == SimulatedKind.ROUTE
        || (fault.isolates() && hosts.size() > 2);
  }
}
