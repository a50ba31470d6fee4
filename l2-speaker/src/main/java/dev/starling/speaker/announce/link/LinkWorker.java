package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.AddressEvents;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkWatcher;
import dev.starling.core.Effect;
import dev.starling.core.announce.l2.ReservedAddresses;
import dev.starling.membership.threads.GuardedExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs {@link Ports} on the link thread, and watches their interfaces. */
public final class LinkWorker implements AutoCloseable {
  private static final long TICK_MILLIS = 250;
  private static final long IDLE_TICK_MILLIS = 2_500;

  /** The idle ticks after a change. They outlast the time for which the gateways are cached. */
  private static final int TICKS_AFTER_CHANGE = 3;

  /** One of this many idle ticks runs without a change. */
  private static final int TICKS_PER_AUDIT = 24;

  private final GuardedExecutor thread;
  private final LinkWatcher watcher;
  private final Ports ports;
  private final Runnable afterTick;
  private final AtomicBoolean tickScheduled = new AtomicBoolean();
  private @Nullable AddressEvents routing;

  /** The idle ticks since a change. The start is one: the first tick subscribes to the routes. */
  private int calmTicks = -1;

  private volatile long lastTickNanos = System.nanoTime();

  /**
   * Starts the thread.
   *
   * @param factory creates the ports, given the executor of their thread
   * @param afterTick runs on the link thread after each {@link Ports#tick}; a tick follows each
   *     change of the ports within 250 ms
   */
  public LinkWorker(
      Function<Executor, Ports> factory, Runnable afterTick, Consumer<Throwable> fatalErrors) {
    this.afterTick = afterTick;
    thread = new GuardedExecutor("links", fatalErrors);
    ports = factory.apply(this::change);
    watcher =
        new LinkWatcher(info -> change(() -> seen(info)), () -> change(ports::interfacesChanged));
    thread.repeat(this::tickIfChanged, IDLE_TICK_MILLIS);
  }

  /** Runs a task on the link thread, and schedules a {@link Ports#tick} soon after it. */
  private void change(Runnable task) {
    thread.execute(
        () -> {
          task.run();
          scheduleTick();
        });
  }

  private void scheduleTick() {
    if (!tickScheduled.getAndSet(true)) {
      thread.schedule(
          () -> {
            tickScheduled.set(false);
            tick();
          },
          TICK_MILLIS);
    }
  }

  private void seen(LinkInfo link) {
    // The kernel deletes a link's IPv4 routes without an event.
    calmTicks = -1;
    ports.seen(link);
  }

  /* No thread waits for these events, because a router's routes change all the time. */
  private void tickIfChanged() {
    AddressEvents events = routing == null ? AddressEvents.ofRouting() : routing;
    routing = events;
    calmTicks = events.poll() || !events.isSubscribed() ? 0 : calmTicks + 1;
    if (calmTicks < TICKS_AFTER_CHANGE || calmTicks % TICKS_PER_AUDIT == 0) {
      tick();
    }
    lastTickNanos = System.nanoTime();
  }

  private void tick() {
    ports.tick();
    watcher.watch(ports.names());
    afterTick.run();
    lastTickNanos = System.nanoTime();
    if (ports.hasPendingWork()) {
      scheduleTick();
    }
  }

  /** Queues a request. The core sends the next one only after {@code LinksConfigured}. */
  public void configure(Effect.ConfigureLinks request) {
    change(
        () -> {
          ports.configure(request);
          watcher.watch(ports.names());
        });
  }

  /** Returns the service IPs that are not served because this node or its gateway has them. */
  public List<ReservedAddresses.Withheld> withheld() {
    return ports.withheld();
  }

  /** Returns {@link LinkWatcher#lastPollNanos}. */
  public long lastPollNanos() {
    return watcher.lastPollNanos();
  }

  /** Returns when the link thread last finished its periodic work. */
  public long lastTickNanos() {
    return lastTickNanos;
  }

  @Override
  public void close() {
    watcher.close();
    thread.execute(() -> Optional.ofNullable(routing).ifPresent(AddressEvents::close));
    thread.close();
  }
}
