package dev.starling.speaker.source.kubernetes;

import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.model.Annotations;
import dev.starling.speaker.kube.model.KubeService;
import dev.starling.speaker.kube.model.OwnPool;
import dev.starling.speaker.kube.model.RetainedIps;
import dev.starling.speaker.kube.model.RetainedIps.Holding;
import dev.starling.speaker.kube.model.Snapshot;
import dev.starling.speaker.loop.GuardedExecutor;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives {@link RetainedIps} the time and the claims. It reads those without delaying a plan. */
final class Retention implements AutoCloseable {
  /** The annotations in which the allocator records a Service's pool. */
  static final Set<String> ANNOTATIONS =
      Set.of(
          Annotations.POOL_SOURCE,
          Annotations.PREFIX + Annotations.FROM_POOL,
          Annotations.OLD_PREFIX + Annotations.FROM_POOL);

  private static final long READ_PAUSE_MILLIS = 2_000;
  private static final long EXPIRY_CHECK_MILLIS = 60_000;

  private final RetainedIps retained = new RetainedIps(Retention::recordedPool);
  private final Supplier<@Nullable List<Claim>> claims;
  private final Runnable replan;
  private final LongSupplier clock;
  private final GuardedExecutor thread;

  private Set<Holding> wanted = Set.of();
  private Set<Holding> checked = Set.of();
  private Set<Holding> proven = Set.of();
  private boolean reading;
  private boolean timing;

  /** {@code claims} blocks, and returns null if the API server does not answer. */
  Retention(
      Supplier<@Nullable List<Claim>> claims,
      Runnable replan,
      LongSupplier clock,
      Consumer<Throwable> fatalErrors) {
    this.claims = claims;
    this.replan = replan;
    this.clock = clock;
    thread = new GuardedExecutor("kube-claims", fatalErrors);
  }

  private static RetainedIps.Origin recordedPool(KubeService service) {
    return new RetainedIps.Origin(
        Annotations.value(service.annotations(), Annotations.FROM_POOL),
        Annotations.SETTINGS.equals(service.annotations().get(Annotations.POOL_SOURCE)));
  }

  /** Returns the snapshot to plan from. */
  synchronized Snapshot mark(Snapshot snapshot, List<OwnPool> pools) {
    RetainedIps.Result result = retained.apply(snapshot, pools, proven, clock.getAsLong());
    // A proof serves once, because the claim goes when the Service is renumbered.
    proven = Set.of();
    wanted = result.unproven();
    checked = checked.stream().filter(wanted::contains).collect(Collectors.toSet());
    readIfNeeded();
    if (result.expiring() && !timing) {
      timing = true;
      thread.schedule(this::checkExpiry, EXPIRY_CHECK_MILLIS);
    }
    return result.snapshot();
  }

  /* A claim is written before the status, so one read settles each IP. */
  private void readIfNeeded() {
    if (!reading && !checked.containsAll(wanted)) {
      reading = true;
      Set<Holding> asked = wanted;
      thread.execute(() -> read(asked));
    }
  }

  private void read(Set<Holding> asked) {
    List<Claim> all = claims.get();
    if (all != null) {
      synchronized (this) {
        checked = asked;
        proven =
            all.stream()
                .flatMap(
                    claim -> claim.holders().stream().map(it -> new Holding(it.uid(), claim.ip())))
                .filter(asked::contains)
                .collect(Collectors.toSet());
      }
      replan.run();
    }
    thread.schedule(this::endPause, READ_PAUSE_MILLIS);
  }

  private synchronized void endPause() {
    reading = false;
    readIfNeeded();
  }

  private synchronized void checkExpiry() {
    timing = false;
    replan.run();
  }

  @Override
  public void close() {
    thread.close();
  }
}
