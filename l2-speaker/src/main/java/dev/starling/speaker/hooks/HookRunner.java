package dev.starling.speaker.hooks;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.ExtendedConfig;
import dev.starling.speaker.config.ServiceOptions;
import dev.starling.speaker.config.SpeakerConfig;
import dev.starling.speaker.config.health.Hooks;
import dev.starling.speaker.config.health.Program;
import dev.starling.speaker.core.Owners;
import dev.starling.speaker.core.health.ServiceTracker;
import dev.starling.speaker.core.health.Transitions;
import dev.starling.speaker.exec.Exit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the owners, and runs the commands of each service one at a time. The loop only hands over
 * the latest owners, so no command can delay it and no queue can overflow.
 */
public final class HookRunner {
  /** The longest that a stop waits for commands. */
  public static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  static final int RUNNING_MAX = 8;

  /** A permit that returns sooner releases nothing: one late heartbeat must demote no database. */
  static final long PERMIT_GRACE_NANOS = 1_000_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(HookRunner.class);
  private static final long TICK_NANOS = 200_000_000;
  private static final long KILL_NANOS = 300_000_000;

  /** After the settle time, the first claim may still wait for probes and for other speakers. */
  private static final Duration FIRST_CLAIM = Duration.ofSeconds(4);

  private final String node;
  private final BooleanSupplier permitHeld;
  private final Predicate<String> healthy;
  private final Function<Invocation, Exit> executor;
  private final SortedMap<String, Service> services = new TreeMap<>();
  private final Map<Thread, Invocation> running = new HashMap<>();
  private volatile @Nullable Election owners;
  private volatile @Nullable Thread thread;
  private volatile boolean stopping;

  /** Whether the speaker has settled again since it last had its permit, as after an eviction. */
  private volatile boolean resettled;

  private volatile LongSupplier stallGraceNanos = () -> 0;
  private boolean stopped;
  private boolean restarting;

  /** Until when a start runs no command, unless the speaker has settled; null if it runs them. */
  private @Nullable Long quietUntilNanos;

  private @Nullable Election observed;
  private long observedNanos = System.nanoTime();
  private long decidedNanos = observedNanos;
  private long permitNanos = System.nanoTime();

  private record Election(Owners owners, boolean settled) {}

  private static final class Service {
    final ServiceTracker tracker;
    final SortedMap<String, HookStatus> status = new TreeMap<>();
    Hooks hooks;
    boolean survivesRestart;
    boolean removed;
    boolean busy;

    Service(String node, Hooks hooks) {
      this.tracker = new ServiceTracker(node);
      this.hooks = hooks;
    }
  }

  /**
   * Creates a runner without services.
   *
   * @param healthy tests whether the checks of a service pass
   */
  public HookRunner(String node, BooleanSupplier permitHeld, Predicate<String> healthy) {
    this(node, permitHeld, healthy, Invocation::execute);
  }

  HookRunner(
      String node,
      BooleanSupplier permitHeld,
      Predicate<String> healthy,
      Function<Invocation, Exit> executor) {
    this.node = node;
    this.permitHeld = permitHeld;
    this.healthy = healthy;
    this.executor = executor;
  }

  /** Sets how long the peers wait for this speaker, so that a shorter pause releases nothing. */
  public void tolerate(LongSupplier graceNanos) {
    stallGraceNanos = graceNanos;
  }

  /** Applies new settings. A service that was removed still runs its old {@code onRelease}. */
  public synchronized void configure(ExtendedConfig config) {
    long now = System.nanoTime();
    long decided = now + config.base().settle().plus(FIRST_CLAIM).toNanos();
    decidedNanos = decided;
    followRenames(config);
    services.forEach(
        (name, service) -> {
          if (!config.services().containsKey(name)) {
            service.removed = true;
            service.tracker.configure(List.of(), false, decided);
          }
        });
    for (SpeakerConfig.Service wanted : config.base().services()) {
      ServiceOptions options = config.of(wanted);
      Hooks hooks = options.hooks();
      if (hooks.isEmpty()) {
        services.remove(wanted.name());
        continue;
      }
      Service service = services.computeIfAbsent(wanted.name(), _ -> new Service(node, hooks));
      service.hooks = hooks;
      service.removed = false;
      service.survivesRestart = config.survivesRestart(wanted);
      service.tracker.configure(wanted.ips(), options.together(), decided);
      list(service, HookStatus.unused(wanted.name(), Invocation.ON_CLAIM, now), hooks.onClaim());
      list(
          service, HookStatus.unused(wanted.name(), Invocation.ON_RELEASE, now), hooks.onRelease());
    }
    if (thread == null && !services.isEmpty()) {
      permitNanos = now;
      quietUntilNanos = now + config.restartGrace().toNanos();
      thread = Thread.ofPlatform().daemon().name("commands").start(this::follow);
    }
    LockSupport.unpark(thread);
  }

  /** The name is only a label: a service that keeps its IPs keeps its state, and runs nothing. */
  private void followRenames(ExtendedConfig config) {
    for (String name : List.copyOf(services.keySet())) {
      Service service = services.get(name);
      if (service != null && !config.services().containsKey(name)) {
        config.base().services().stream()
            .filter(each -> !services.containsKey(each.name()) && service.tracker.has(each.ips()))
            .findFirst()
            .ifPresent(
                renamed -> {
                  services.remove(name);
                  service.status.clear();
                  services.put(renamed.name(), service);
                });
      }
    }
  }

  private static void list(Service service, HookStatus unused, @Nullable Program program) {
    if (program == null) {
      service.status.remove(unused.command());
    } else {
      service.status.putIfAbsent(unused.command(), unused);
    }
  }

  /** Takes the owners after a change, on the loop's thread. It never blocks. */
  public void ownersChanged(Owners latest, boolean settled) {
    if (!settled) {
      resettled = true;
    }
    owners = new Election(latest, settled);
    LockSupport.unpark(thread);
  }

  /** Returns every command, by service. */
  public synchronized List<HookStatus> status() {
    List<HookStatus> status = new ArrayList<>();
    services.values().forEach(service -> status.addAll(service.status.values()));
    return status;
  }

  /** Returns whether a stop may have to wait for a command. */
  public boolean hasCommands() {
    return thread != null;
  }

  /** Gives each later release the reason {@code stop}. */
  public void expectStop() {
    stopping = true;
  }

  /** Records no further change of the services that survive a restart, so they stay claimed. */
  public synchronized void expectRestart() {
    restarting = true;
  }

  /**
   * Releases every IP and waits for the commands. It kills an {@code onClaim} after half of {@code
   * limit}, which leaves time for its {@code onRelease}, and every command at the end.
   */
  public synchronized void stop(Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    stopped = true;
    update(start);
    awaitIdle(start + limit.toNanos() / 2);
    running.forEach((worker, invocation) -> interruptIf(invocation.isClaim(), worker));
    awaitIdle(start + limit.toNanos());
    long skipped =
        services.values().stream().filter(s -> !s.tracker.transitions().isIdle()).count();
    if (skipped > 0) {
      LOG.warn("the stop left no time for onRelease of {} services", skipped);
    }
    services.clear();
    running.keySet().forEach(Thread::interrupt);
    awaitIdle(System.nanoTime() + KILL_NANOS);
  }

  private static void interruptIf(boolean condition, Thread worker) {
    if (condition) {
      worker.interrupt();
    }
  }

  private void awaitIdle(long endNanos) throws InterruptedException {
    while (!running.isEmpty() && endNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
  }

  private void follow() {
    while (update(System.nanoTime())) {
      LockSupport.parkNanos(this, TICK_NANOS);
    }
  }

  /** Records what has changed and starts the commands; returns false after the stop. */
  private synchronized boolean update(long nowNanos) {
    if (!stopped && isStarting(nowNanos)) {
      permitNanos = nowNanos;
      return true;
    }
    // A speaker has no permit to lose before its first election.
    boolean held = owners == null || permitHeld.getAsBoolean();
    // The permit is read up to a tick before a pause, and up to a tick after its return.
    long stallNanos = resettled ? 0 : stallGraceNanos.getAsLong() + 2 * TICK_NANOS;
    if (held) {
      resettled = false;
    }
    // This also catches a pause of the whole process, during which a peer ran its onClaim.
    boolean lapsed = nowNanos - permitNanos > Math.max(PERMIT_GRACE_NANOS, stallNanos);
    permitNanos = held ? nowNanos : permitNanos;
    if (stopped || lapsed) {
      observe(stopped ? Invocation.STOP : "permit-lost", nowNanos);
    }
    boolean news =
        lapsed
            || !Objects.equals(owners, observed)
            || decidedNanos - observedNanos > 0
            || services.values().stream().anyMatch(service -> service.tracker.hasDoubts());
    if (!stopped && news && (held || !lapsed)) {
      observe(null, nowNanos);
    }
    dispatch();
    return !stopped;
  }

  /* The previous speaker's claims may still stand, and this one must not release them unasked. */
  private boolean isStarting(long nowNanos) {
    Election latest = owners;
    Long until = quietUntilNanos;
    if (until == null || until - nowNanos <= 0 || (latest != null && latest.settled)) {
      quietUntilNanos = null;
      return false;
    }
    return true;
  }

  private void observe(@Nullable String silence, long nowNanos) {
    Election latest = owners;
    observed = latest;
    observedNanos = nowNanos;
    var situation =
        latest == null
            ? new ServiceTracker.Situation(Map.of(), Set.of(), false, silence)
            : new ServiceTracker.Situation(
                latest.owners.byIp(), latest.owners.nodes(), latest.settled, silence);
    services.forEach(
        (name, service) -> {
          if (!restarting || !service.survivesRestart) {
            service.tracker.update(situation, healthy.test(name), nowNanos);
          }
        });
  }

  private void dispatch() {
    // A release without a command frees a claim of another service, hence the second pass.
    for (int pass = 0; pass < 2; pass++) {
      services.forEach(this::dispatch);
    }
    services.values().removeIf(s -> s.removed && !s.busy && s.tracker.transitions().isIdle());
  }

  private void dispatch(String name, Service service) {
    Transitions transitions = service.tracker.transitions();
    while (!service.busy && !transitions.isIdle() && running.size() < RUNNING_MAX) {
      Transitions.Run run = transitions.poll(this::isInUse);
      if (run == null) {
        return;
      }
      Program program = run.change().owned() ? service.hooks.onClaim() : service.hooks.onRelease();
      if (program != null) {
        Duration timeout = service.hooks.timeout();
        Transitions.Run told = stopping ? run.releasedFor(Invocation.STOP) : run;
        start(service, new Invocation(node, name, program, timeout, told, healthy.test(name)));
      }
    }
  }

  /** A reload may give an IP to another service, whose claim must follow the old one's release. */
  private boolean isInUse(ServiceIp ip) {
    return running.values().stream().anyMatch(other -> other.run().ips().contains(ip))
        || services.values().stream().anyMatch(s -> s.tracker.transitions().isReleasing(ip));
  }

  private void start(Service service, Invocation invocation) {
    String reason = invocation.run().change().reason();
    service.busy = true;
    service.status.computeIfPresent(
        invocation.command(), (_, status) -> status.started(reason, System.nanoTime()));
    Runnable task = () -> ended(service, invocation, executor.apply(invocation));
    running.put(Thread.ofPlatform().daemon().name("command").start(task), invocation);
  }

  private synchronized void ended(Service service, Invocation invocation, Exit exit) {
    running.remove(Thread.currentThread());
    service.busy = false;
    service.status.computeIfPresent(
        invocation.command(), (_, status) -> status.ended(exit, System.nanoTime()));
    update(System.nanoTime());
    notifyAll();
  }
}
