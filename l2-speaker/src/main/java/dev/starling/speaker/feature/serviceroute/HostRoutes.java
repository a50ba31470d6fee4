package dev.starling.speaker.feature.serviceroute;

import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.core.Effect.SetAddresses;
import dev.starling.core.announce.serviceroute.RouteWish;
import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.address.AddressFollower;
import dev.starling.status.serviceroute.ServiceRouteFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides when the services' kernel routes are set and removed, and runs {@link RouteGuards}. */
final class HostRoutes implements AddressFollower {
  /**
   * How long after settling the previous speaker's routes are left alone. This speaker's first
   * claim may wait that long for probes and for peers, and then needs them.
   */
  private static final long FIRST_CLAIM_NANOS = 4_000_000_000L;

  private static final long COMMAND_WAIT_NANOS = 1_000_000_000L;

  private final RouteKeeper keeper;
  private final RouteGuards guards;
  private final BooleanSupplier joined;
  private long taken;
  private @Nullable Long settledNanos;
  private boolean leftoversRemoved;
  private volatile long requested;
  private volatile Set<String> kept = Set.of();

  /** Guarded by this. */
  private long done;

  HostRoutes(Context thread) {
    guards = new RouteGuards(thread.wake());
    joined = thread.joined();
    keeper = new RouteKeeper(thread.host(), new NetlinkRoutes(), System::nanoTime);
  }

  /**
   * Records the request that {@link #await} must wait for. The loop calls it before it can start
   * {@code onClaim}.
   */
  @Override
  public void expect(SetAddresses request) {
    if (!RouteWish.of(request).wanted().isEmpty()) {
      requested = request.number();
    }
  }

  /** Stores a request for {@link #reconcile}. Call it before the request's addresses are added. */
  @Override
  public void take(SetAddresses request, long madeNanos) {
    // A route waits for its IP's address, which may wait for its forwarding rule. onClaim waits
    // until all routes are ready.
    RouteWish routes = RouteWish.of(request);
    List<ServiceRoute> ready = new ArrayList<>();
    List<ServiceRoute> staying = new ArrayList<>(routes.fading());
    routes
        .wanted()
        .forEach(route -> (request.wanted().contains(route.ip()) ? ready : staying).add(route));
    if (ready.size() == routes.wanted().size()) {
      taken = request.number();
    }
    keeper.request(
        new RouteWish(routes.all(), ready, staying), request.lifetimeSeconds(), madeNanos);
  }

  /** Sets the routes, and wakes {@link #await}. The host must already have their service IPs. */
  @Override
  public void reconcile() {
    if (joined.getAsBoolean()) {
      keeper.reconcile();
      synchronized (this) {
        done = taken;
        notifyAll();
      }
    }
  }

  /** Waits until the routes that the core has asked for are set or refused, for at most 1 s. */
  @Override
  public synchronized void await() {
    long awaited = requested;
    long endNanos = System.nanoTime() + COMMAND_WAIT_NANOS;
    try {
      while (done < awaited && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Does the background work: removes the routes of earlier speakers once, and starts or ends the
   * {@link RouteGuards}.
   */
  @Override
  public void maintain(BooleanSupplier settled) {
    long now = System.nanoTime();
    if (settledNanos == null && joined.getAsBoolean() && settled.getAsBoolean()) {
      settledNanos = now;
    }
    if (!leftoversRemoved && settledNanos != null && now - settledNanos >= FIRST_CLAIM_NANOS) {
      leftoversRemoved = true;
      keeper.removeLeftovers();
    }
    guards.follow(keeper.installed(), now);
  }

  @Override
  public boolean hasTimedWork(long nowNanos) {
    return !leftoversRemoved || !guards.areProven(nowNanos);
  }

  /** Has {@link #close} leave the routes of the services that keep their owner in a restart. */
  @Override
  public void expectRestart(SpeakerSettings config) {
    kept =
        config.services().stream()
            .filter(service -> !service.announce().ownerOnly())
            .map(ServiceSettings::name)
            .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public void close() {
    if (joined.getAsBoolean()) {
      keeper.close(kept);
      guards.follow(keeper.installed(), System.nanoTime());
    }
  }

  @Override
  public ServiceRouteFields statusFields() {
    return new ServiceRouteFields(keeper.status());
  }

  @Override
  public List<Problem> problems() {
    return Stream.concat(keeper.problems().stream(), guards.problems().stream()).toList();
  }
}
