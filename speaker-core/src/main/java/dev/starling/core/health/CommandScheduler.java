package dev.starling.core.health;

import dev.starling.core.Owners;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the commands of each service run: one at a time, in order, and never for a short
 * loss of the lease ({@link Lapses}). {@code onStateChange} follows the other commands, which never
 * wait for it. The comment of this package gives the path from an election to a command. See {@code
 * CommandSchedulerTest}, {@code PrimaryOrdersTest} and {@code StateChangesTest}.
 *
 * @param <T> what the caller needs to run a service's commands
 */
public final class CommandScheduler<T> {
  /** The longest time between two calls of {@link #update}. */
  public static final long TICK_NANOS = 200_000_000;

  /** The reason of a release when the speaker stops. */
  public static final String STOP = "stop";

  private static final int RUNNING_MAX = 8;

  /** A cut-off primary has under a second for its demotions, so they wait for no other command. */
  private static final int DEMOTIONS_MAX = 512;

  private static final int BACKLOG_MIN = 32;

  /** After the settle time, the first claim may still wait for probes and for other speakers. */
  private static final Duration FIRST_CLAIM = Duration.ofSeconds(4);

  /** A command to start now. The caller reports its end. */
  public record Start<T>(ServiceCommands<T> service, Transitions.Run run, HostState state) {}

  private final class Entry {
    final ServiceTracker tracker = new ServiceTracker(node);
    ServiceCommands<T> service;
    boolean removed;
    long term;

    /** Whether the running command was not confirmed. */
    boolean withdrawn;

    /** Null without {@code onStateChange}. */
    @Nullable StateChanges states;

    Entry(ServiceCommands<T> service) {
      this.service = service;
    }
  }

  private final String node;
  private final Predicate<String> healthy;
  private final Predicate<String> tested;
  private final Function<String, HostState> reported;
  private final Map<StateChanges, StateReport<T>> reporting = new HashMap<>();
  private final SortedMap<String, Entry> entries = new TreeMap<>();
  private final Map<Entry, Start<T>> running = new HashMap<>();

  /** The services whose command, or whose report, the last update has left without a free slot. */
  private final Queue<Entry> waitingCommands = new ArrayDeque<>();

  private final Queue<Entry> waitingReports = new ArrayDeque<>();

  /** The services that had a release to run at the last update. */
  private List<Entry> releasing = List.of();

  private ElectionState observed = ElectionState.NONE;
  private boolean leased;
  private final Lapses lapses = new Lapses();
  private final OrderBook orders = new OrderBook();
  private boolean awaitsLease;
  private boolean begun;
  private boolean stopping;
  private boolean stopped;
  private boolean restarting;
  private boolean leavesDrains;

  /** Until when a start runs no command, unless the speaker has settled. */
  private long quietUntilNanos = Instants.NEVER;

  private long observedNanos;
  private long decidedNanos;
  private long terms;

  /**
   * Creates a scheduler without services.
   *
   * @param healthy tests whether the checks of a service pass
   * @param tested tests whether they have a result
   * @param reported returns the last state that {@code onStateChange} got, also before a restart
   */
  public CommandScheduler(
      String node,
      Predicate<String> healthy,
      Predicate<String> tested,
      Function<String, HostState> reported) {
    this.tested = tested;
    this.reported = reported;
    this.node = node;
    this.healthy = healthy;
  }

  /** Applies new settings. A service that was removed still runs its old {@code onRelease}. */
  public void configure(
      List<ServiceCommands<T>> services, Duration settle, Duration restartGrace, long nowNanos) {
    observedNanos = nowNanos;
    forgetBacklog();
    decidedNanos = nowNanos + settle.plus(FIRST_CLAIM).toNanos();
    Set<String> gone = new TreeSet<>(entries.keySet());
    services.forEach(service -> gone.remove(service.name()));
    gone.forEach(name -> renameOrRemove(name, services));
    for (ServiceCommands<T> service : services) {
      Entry old = entries.get(service.name());
      if (service.hasCommands()) {
        // A service's first command runs for the current state.
        entries.computeIfPresent(service.name(), (_, it) -> it.service.hasCommands() ? it : null);
      }
      if (service.hasCommands() || service.watched() || service.hasOnStateChange()) {
        Entry entry = entries.computeIfAbsent(service.name(), _ -> new Entry(service));
        entry.service = service;
        entry.removed = false;
        entry.states = service.hasOnStateChange() ? statesOf(service.name(), old) : null;
        entry.tracker.configure(service.ips(), service.together(), decidedNanos);
      } else {
        entries.remove(service.name());
      }
    }
    if (!begun && !entries.isEmpty()) {
      begun = true;
      lapses.reset(nowNanos);
      quietUntilNanos = nowNanos + restartGrace.toNanos();
    }
  }

  private StateChanges statesOf(String name, @Nullable Entry old) {
    return old == null || old.states == null ? new StateChanges(reported.apply(name)) : old.states;
  }

  /** The name is only a label: a service that keeps its IPs keeps its state, and runs nothing. */
  private void renameOrRemove(String name, List<ServiceCommands<T>> services) {
    Entry entry = Objects.requireNonNull(entries.get(name));
    for (ServiceCommands<T> service : services) {
      if (!entries.containsKey(service.name()) && entry.tracker.has(service.ips())) {
        entries.remove(name);
        entries.put(service.name(), entry);
        return;
      }
    }
    entry.removed = true;
    entry.tracker.configure(List.of(), false, decidedNanos);
  }

  /** Returns the services that have commands, with removed ones until they are released. */
  public Set<String> names() {
    return Collections.unmodifiableSet(entries.keySet());
  }

  /** Returns this node's role for a service, as its commands see it. */
  public ExpectedRole tenure(String name, boolean leaseHeld) {
    Entry entry = entries.get(name);
    if (entry == null) {
      return ExpectedRole.NONE;
    }
    Transitions transitions = entry.tracker.transitions();
    if (entry.service.ips().stream().map(transitions::owns).noneMatch(Boolean.TRUE::equals)) {
      return ExpectedRole.NONE;
    }
    boolean calm =
        leaseHeld
            && transitions.isIdle()
            && !running.containsKey(entry)
            && !entry.tracker.hasDoubts();
    return new ExpectedRole(
        calm ? ExpectedRole.Phase.SERVING : ExpectedRole.Phase.CHANGING, entry.term);
  }

  /** Gives each later release the reason {@link #STOP}, and makes the stop the next state. */
  public void expectStop() {
    stopping = true;
    forgetBacklog();
  }

  /** Records no further change of the services that survive a restart, so they stay claimed. */
  public void expectRestart() {
    restarting = true;
    forgetBacklog();
  }

  /** Sets whether a stop spares the draining IPs, because the next speaker inherits them. */
  public void leaveDrains(boolean leave) {
    leavesDrains = leave;
  }

  /** Releases every IP with the next update. */
  public void stop() {
    stopped = true;
    forgetBacklog();
  }

  /** Starts no further command, and returns how many services still waited for one. */
  public long abandon() {
    long waiting =
        entries.values().stream().filter(it -> !it.tracker.transitions().isIdle()).count();
    entries.clear();
    forgetBacklog();
    return waiting;
  }

  /**
   * Decides again, just before a command's process starts. The speaker may have stalled since the
   * {@link #update} that asked for it, and a peer may be the primary by now.
   *
   * @return false if the command must not run; a later update asks again if it is still due
   */
  public boolean confirm(Start<T> start, boolean leaseHeld) {
    for (var each : running.entrySet()) {
      Transitions transitions = each.getKey().tracker.transitions();
      if (each.getValue().equals(start)
          && start.run.change().owned()
          && (!leaseHeld
              || !transitions.isCurrent(start.run)
              || start.run.ips().stream().anyMatch(ip -> isInDoubt(each.getKey(), ip)))) {
        transitions.putBack(start.run);
        each.getKey().withdrawn = true;
        return false;
      }
    }
    return true;
  }

  /** Records the end of a command, also of one that was not confirmed. */
  public void ended(Start<T> start, boolean succeeded) {
    for (Entry entry : running.keySet()) {
      if (start.equals(running.get(entry)) && !entry.withdrawn) {
        orders.ended(start.run, succeeded);
      }
      if (start.equals(running.get(entry)) && entry.states != null && !entry.withdrawn) {
        // Without a link onRelease gets BACKUP, and its scripts rely on that.
        boolean linkless = start.state == HostState.STANDBY && lacksLink(entry.service);
        HostState state = linkless ? HostState.FAULTY : start.state;
        entry.states.linkIs(!lacksLink(entry.service));
        entry.states.commandEnded(state);
        if (!entry.removed && isKnown(entry, state)) {
          entry.states.record(state, start.run.owned(), null);
        }
      }
    }
    running.values().remove(start);
  }

  /** Records the end of an {@code onStateChange}. */
  public void ended(StateReport<T> report) {
    reporting.values().remove(report);
  }

  /** Like {@link #ended(StateReport)}, for a command that has failed and may be repeated. */
  public void failed(StateReport<T> report, long nowNanos) {
    reporting.forEach(
        (states, each) -> {
          if (each.equals(report)) {
            states.failed(report.change(), nowNanos);
          }
        });
    ended(report);
  }

  /** Returns the {@code onStateChange} commands to start. Call it after each {@link #update}. */
  public List<StateReport<T>> reports(long nowNanos) {
    List<StateReport<T>> reports = new ArrayList<>();
    waitingReports.clear();
    entries.values().forEach(entry -> report(entry, nowNanos, reports));
    return reports;
  }

  private void report(Entry entry, long nowNanos, List<StateReport<T>> reports) {
    StateChanges states = entry.states;
    if (states == null
        || isKept(entry)
        || running.containsKey(entry)
        || !entry.tracker.transitions().isIdle()) {
      return;
    }
    observeState(entry, states, nowNanos);
    if (reporting.containsKey(states)) {
      return;
    }
    if (reporting.size() == RUNNING_MAX) {
      waitingReports.add(entry);
      return;
    }
    StateChange change = states.poll(nowNanos);
    boolean repeated = change == null && !stopping;
    change = repeated ? states.pollRetry(nowNanos) : change;
    if (change != null) {
      reports.add(new StateReport<>(entry.service, change, repeated));
      reporting.put(states, reports.getLast());
    }
  }

  /**
   * Whether the last update still holds, and has left so much to start that {@link #nextCommands}
   * and {@link #nextReports} should replace the next one, which would visit every service.
   */
  @SuppressWarnings("ReferenceEquality") // equality would compare the owner of each IP
  public boolean hasBacklog(ElectionState election, boolean leaseHeld, long nowNanos) {
    return waitingCommands.size() + waitingReports.size() > BACKLOG_MIN
        && election == observed
        && leaseHeld
        && leased
        && nowNanos - observedNanos < TICK_NANOS;
  }

  /** Returns the waiting commands for which a slot is free. */
  public List<Start<T>> nextCommands() {
    List<Start<T>> starts = new ArrayList<>();
    while (running.size() < RUNNING_MAX && !waitingCommands.isEmpty()) {
      dispatch(waitingCommands.remove(), starts);
    }
    return starts;
  }

  /** Returns the waiting {@code onStateChange} commands for which a slot is free. */
  public List<StateReport<T>> nextReports(long nowNanos) {
    List<StateReport<T>> reports = new ArrayList<>();
    while (reporting.size() < RUNNING_MAX && !waitingReports.isEmpty()) {
      report(waitingReports.remove(), nowNanos, reports);
    }
    return reports;
  }

  private void forgetBacklog() {
    waitingCommands.clear();
    waitingReports.clear();
  }

  /**
   * Returns whether a running {@code onStateChange} must be killed. A script for a standby could
   * undo the work of {@code onClaim}, and a slow one would use up the grace of a restart.
   */
  public boolean isOutdated(StateReport<T> report) {
    boolean mayDemote = !report.change().handled() && report.change().to() != HostState.OWNER;
    return (restarting && report.service().survivesRestart())
        || (mayDemote
            && running.entrySet().stream()
                .filter(it -> it.getValue().run.change().owned())
                .anyMatch(it -> report.equals(reporting.get(it.getKey().states))));
  }

  private void observeState(Entry entry, StateChanges states, long nowNanos) {
    ServiceCommands<T> service = entry.service;
    Transitions transitions = entry.tracker.transitions();
    List<Boolean> owns = service.ips().stream().map(transitions::owns).toList();
    if (entry.removed) {
      states.end(Mandate.NOT_CONFIGURED, states.followsCommand());
      return;
    }
    if (stopped) {
      // The next speaker inherits a drain, and its onRelease.
      states.end(STOP, service.hasOnRelease() && !owns.stream().allMatch(Boolean.FALSE::equals));
      return;
    }
    List<ServiceIp> owned = transitions.owned();
    StateChanges.Drain drain = null;
    Owners owners = observed.owners();
    boolean draining =
        observed.settled() && service.ips().stream().anyMatch(observed.draining()::contains);
    if (owners != null && (draining || (!owned.isEmpty() && states.hasGivenUp()))) {
      // The tracker keeps an IP through its drain and a little longer, but the host is no owner.
      owned = owned.stream().filter(ip -> node.equals(owners.byIp().get(ip))).toList();
      // The peer's file may lack some of the IPs.
      String peer =
          service.ips().stream()
              .map(ip -> owners.byIp().get(ip))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse("");
      drain = owned.isEmpty() ? new StateChanges.Drain(peer, service.hasOnRelease()) : null;
    }
    boolean fit = healthy.test(service.name()) && !lacksLink(service);
    HostState state = HostState.of(!owned.isEmpty(), fit);
    if ((!owned.isEmpty() || drain != null || !owns.contains(null)) && isKnown(entry, state)) {
      states.linkIs(!lacksLink(service));
      if (fit && !service.hasCommands()) {
        states.recover();
      }
      states.observe(state, owned, drain, nowNanos);
    }
  }

  private boolean lacksLink(ServiceCommands<T> service) {
    Owners owners = observed.owners();
    return owners != null && owners.unreachable().containsAll(service.ips());
  }

  /** A stop passes through other states, and a standby without results may yet be faulty. */
  private boolean isKnown(Entry entry, HostState state) {
    return !stopping && !stopped && (state == HostState.OWNER || tested.test(entry.service.name()));
  }

  private boolean isKept(Entry entry) {
    return restarting && entry.service.survivesRestart();
  }

  /**
   * Records what has changed, and returns the commands to start.
   *
   * @param stallGraceNanos how long the peers wait for this speaker
   */
  public List<Start<T>> update(
      ElectionState election, boolean leaseHeld, long stallGraceNanos, long nowNanos) {
    takeOrders(election.mandate());
    if (election.settled() && quietUntilNanos != Instants.NEVER) {
      // A slow first check may have used up the wait for the first claim.
      decidedNanos = nowNanos + (election.standby() ? 0 : FIRST_CLAIM.toNanos());
      entries.values().forEach(entry -> entry.tracker.decideAt(decidedNanos));
    }
    if (stopped || election.settled() || Instants.hasCome(quietUntilNanos, nowNanos)) {
      quietUntilNanos = Instants.NEVER;
    }
    if (quietUntilNanos != Instants.NEVER) {
      // The previous speaker's claims may still stand, and this one must not release them unasked.
      lapses.reset(nowNanos);
      Owners owners = election.owners();
      for (Entry entry : entries.values()) {
        if (owners != null && !election.takenOver().isEmpty() && !entry.service.promotes()) {
          entry.tracker.releaseTakenOver(owners.byIp(), election.takenOver(), election.draining());
        }
      }
      return dispatch(leaseHeld);
    }
    // A speaker has no permit to lose before its first election.
    boolean held = election.owners() == null || leaseHeld;
    lapses.update(election, held, stallGraceNanos, nowNanos);
    boolean news = !election.equals(observed) || decidedNanos - observedNanos > 0;
    observed = election;
    observedNanos = nowNanos;
    awaitsLease = false;
    for (Entry entry : entries.values()) {
      if (!isKept(entry) && (stopped || !entry.service.promotes())) {
        follow(entry, held, news, nowNanos);
      }
    }
    return dispatch(held);
  }

  /** The commands of a service with a primary follow the core's orders, and not the owners. */
  private void takeOrders(Mandate mandate) {
    orders.update(mandate.orders());
    entries.values().stream()
        .filter(entry -> entry.service.promotes() && !entry.removed && !isKept(entry) && !stopped)
        .forEach(entry -> orders.take(entry.service.ips(), entry.tracker.transitions()));
  }

  private void follow(Entry entry, boolean held, boolean news, long nowNanos) {
    boolean lapsed = lapses.lostLease(entry.service.takeover());
    awaitsLease |= !held && !lapsed;
    if (stopped || lapsed) {
      observe(entry, stopped ? STOP : Mandate.PERMIT_LOST, nowNanos);
    }
    if (!stopped && (lapsed ? held : news || entry.tracker.hasDoubts())) {
      observe(entry, null, nowNanos);
    }
  }

  /** Returns the time until the next {@link #update}. A late release prolongs two primaries. */
  public long restNanos(long nowNanos) {
    // Two stalls would count as one if no update saw the permit between them.
    long next = nowNanos + (awaitsLease ? TICK_NANOS / 10 : TICK_NANOS);
    for (Entry entry : entries.values()) {
      long dueNanos = entry.tracker.deadlineNanos();
      // A restart suspends the updates of a tracker, and leaves its deadline in the past.
      next = Instants.hasCome(dueNanos, observedNanos) ? next : Instants.earlier(next, dueNanos);
    }
    return next - nowNanos;
  }

  private void observe(Entry entry, @Nullable String silence, long nowNanos) {
    Owners owners = observed.owners();
    var situation =
        owners == null
            ? new ServiceTracker.Situation(Map.of(), Set.of(), false, silence, Set.of(), Set.of())
            : new ServiceTracker.Situation(
                owners.byIp(),
                owners.nodes(),
                observed.settled(),
                silence,
                silence == null || (stopped && leavesDrains) ? observed.draining() : Set.of(),
                observed.takenOver());
    boolean fit = healthy.test(entry.service.name());
    Takeover takeover = entry.service.takeover();
    boolean stays = takeover.waits() && !stopping && (fit || !observed.settled());
    entry.tracker.waitFor(stays ? lapses.patienceNanos(takeover) : Delays.RECLAIM_NANOS);
    entry.tracker.update(situation, fit, nowNanos);
  }

  /** Returns the results of the orders since the last call. Call it after each {@link #update}. */
  public List<Mandate.Result> takeResults() {
    return orders.takeResults();
  }

  /** Returns the running {@code onClaim} commands that must be killed, because a demotion waits. */
  public List<Start<T>> overruled() {
    return running.entrySet().stream()
        .filter(it -> it.getValue().run.change().owned() && isUrgent(it.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  private List<Start<T>> dispatch(boolean leaseHeld) {
    List<Start<T>> starts = new ArrayList<>();
    leased = leaseHeld;
    releasing =
        entries.values().stream().filter(it -> it.tracker.transitions().isReleasing()).toList();
    // A release without a command frees a claim of another service, hence the second pass.
    for (int pass = 0; pass < 2; pass++) {
      entries.values().forEach(entry -> dispatch(entry, starts));
    }
    waitingCommands.clear();
    entries.values().stream()
        .filter(it -> !running.containsKey(it) && !it.tracker.transitions().isIdle())
        .forEach(waitingCommands::add);
    entries.values().removeIf(this::isFinished);
    orders.confirmRemoved(this::isInUse);
    return starts;
  }

  private boolean isFinished(Entry entry) {
    return entry.removed
        && !running.containsKey(entry)
        && entry.tracker.transitions().isIdle()
        && (entry.states == null
            || (entry.states.hasEnded() && !reporting.containsKey(entry.states)));
  }

  private void dispatch(Entry entry, List<Start<T>> starts) {
    Transitions transitions = entry.tracker.transitions();
    while (!running.containsKey(entry)
        && !transitions.isIdle()
        && running.size() < (isUrgent(entry) ? DEMOTIONS_MAX : RUNNING_MAX)) {
      // Without its lease a speaker may win IPs in a view that its peers have left.
      Transitions.Run run = transitions.poll(ip -> !leased || isInUse(ip) || isInDoubt(entry, ip));
      if (run == null) {
        return;
      }
      entry.term = ++terms;
      orders.began(run);
      run = stopping ? run.releasedFor(STOP) : run;
      boolean exists =
          run.change().owned() ? entry.service.hasOnClaim() : entry.service.hasOnRelease();
      if (entry.states != null) {
        entry.states.ownershipChanged(run.change(), exists);
      }
      if (exists) {
        HostState state = HostState.after(run, healthy.test(entry.service.name()));
        entry.withdrawn = false;
        starts.add(new Start<>(entry.service, run, state));
        running.put(entry, starts.getLast());
      } else {
        orders.ended(run, true);
      }
    }
  }

  private boolean isUrgent(Entry entry) {
    return orders.isUrgent(entry.service.ips(), entry.tracker.transitions());
  }

  /** A claim that has waited for the lease must not run if its IP was lost meanwhile. */
  private boolean isInDoubt(Entry entry, ServiceIp ip) {
    Owners owners = observed.owners();
    return entry.tracker.hasDoubts() && owners != null && !node.equals(owners.byIp().get(ip));
  }

  /** A reload may give an IP to another service, whose claim must follow the old one's release. */
  private boolean isInUse(ServiceIp ip) {
    return running.values().stream().anyMatch(other -> other.run.ips().contains(ip))
        || releasing.stream().anyMatch(it -> it.tracker.transitions().isReleasing(ip));
  }
}
