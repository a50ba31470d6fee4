package dev.starling.frr.driver;

import dev.starling.frr.commands.BfdDiffer;
import dev.starling.frr.commands.BgpDiffer;
import dev.starling.frr.commands.Topology;
import dev.starling.frr.commands.ZebraDiffer;
import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.Adaptation;
import dev.starling.frr.state.BfdRetention;
import dev.starling.frr.state.FrrState;
import dev.starling.frr.state.FrrState.BfdState;
import dev.starling.frr.state.FrrState.SessionState;
import dev.starling.frr.state.Liveness;
import dev.starling.frr.vty.VtyReplies;
import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Brings FRR to the latest desired state, and reports its state. One thread runs it. */
public final class FrrDriver {
  /** Hears the state after each turn, on the driver's thread. */
  public interface Listener {
    /**
     * Takes a state, which may equal the last one.
     *
     * @param routing the desired state that {@code state} refers to
     * @param working the names of the neighbors whose sessions work
     */
    void report(Routing routing, FrrState state, Set<String> working);
  }

  /** Long, since a bgpd that misses it is replaced, which resets every session. */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private static final long POLL_NANOS = 1_000_000_000L;
  private static final long QUICK_POLL_NANOS = 100_000_000L;

  /** How long after a change a session that is down is polled quickly. */
  private static final long QUICK_PERIOD_NANOS = 10_000_000_000L;

  private static final int REFUSED_MAX = 20;

  private final Daemons daemons;
  private final Supplier<Routing> desired;
  private final Listener listener;
  private final Selector selector;
  private final DaemonLink bgpd;
  private final DaemonLink bfdd;
  private final DaemonLink zebra;
  private final List<DaemonLink> links;
  private final Liveness liveness = new Liveness();
  private final BfdRetention retention = new BfdRetention();
  private final Adaptation adaptation;
  private Set<Daemon> required = Set.of();
  private int listenPort;
  private Map<String, SessionState> sessions = Map.of();
  private Map<String, BfdState> bfd = Map.of();
  private Set<String> working = Set.of();
  private long pollNanos = System.nanoTime();
  private long changedNanos = pollNanos;
  private volatile boolean stopped;
  private volatile int restartSeconds;
  private volatile int appliedRestartSeconds;

  /**
   * Makes a driver that does nothing before {@link #run}.
   *
   * @param desired returns the same object until the state changes; call {@link #wake} then
   */
  public FrrDriver(Daemons daemons, Topology topology, Supplier<Routing> desired, Listener listener)
      throws IOException {
    this(daemons, topology, desired, listener, PATIENCE);
  }

  FrrDriver(
      Daemons daemons,
      Topology topology,
      Supplier<Routing> desired,
      Listener listener,
      Duration patience)
      throws IOException {
    this.daemons = daemons;
    this.desired = desired;
    this.listener = listener;
    adaptation = new Adaptation(topology);
    selector = Selector.open();
    // A withdrawal may have to wait for the other daemons, so they get less time.
    Duration shorter = patience.dividedBy(2);
    bgpd = new DaemonLink(Daemon.BGPD, daemons, patience, _ -> newBgpDiffer());
    bfdd = new DaemonLink(Daemon.BFDD, daemons, shorter, _ -> new BfdDiffer(topology));
    zebra = new DaemonLink(Daemon.ZEBRA, daemons, shorter, ZebraDiffer::new);
    links = List.of(bgpd, bfdd, zebra);
  }

  private BgpDiffer newBgpDiffer() {
    int seconds = restartSeconds;
    appliedRestartSeconds = seconds;
    return new BgpDiffer(seconds);
  }

  /** Returns the restart time of the latest bgpd; 0 for FRR's default. For any thread. */
  public int appliedRestartSeconds() {
    return appliedRestartSeconds;
  }

  /** Sets the restart time of each bgpd that starts from now on; 0 for FRR's default. */
  public void setRestartSeconds(int seconds) {
    restartSeconds = seconds;
  }

  /** Has the driver look at the desired state and report. For any thread; does not block. */
  public void wake() {
    selector.wakeup();
  }

  /** Ends {@link #run} after its turn, and leaves the daemons as they are. For any thread. */
  public void stop() {
    stopped = true;
    wake();
  }

  /** Drives FRR until {@link #stop}. A failure of a daemon is reported, and not thrown. */
  public void run() throws IOException {
    try (selector) {
      while (!stopped) {
        if (turn(desired.get())) {
          // Also releases the sockets of closed connections.
          selector.selectNow(_ -> {});
        } else {
          selector.select(_ -> {}, restMillis());
        }
      }
    } finally {
      links.forEach(DaemonLink::disconnect);
    }
  }

  /** Sends at most one batch to each daemon, and returns whether more may be due. */
  @SuppressWarnings("ReferenceEquality") // The state is the same object until it changes.
  private boolean turn(Routing requested) {
    Routing retained = retention.apply(requested, sessions, bfd);
    Routing routing = adapt(retained);
    require(retained.router(), routing);
    boolean busy = false;
    for (DaemonLink link : links) {
      link.connect(selector);
      busy |= advance(link, routing);
    }
    long now = System.nanoTime();
    if (busy) {
      changedNanos = now;
      pollNanos = now + Math.min(pollNanos - now, QUICK_POLL_NANOS);
    }
    if (pollNanos - now <= 0) {
      busy |= poll(routing.router());
    }
    require(retained.router(), routing);
    // The loss of a retained BFD session resets nothing.
    busy |= judge(requested.router());
    busy |= adapt(retention.apply(requested, sessions, bfd)) != routing;
    listener.report(requested, state(retained.router(), routing), working);
    return busy;
  }

  private Routing adapt(Routing routing) {
    return adaptation.apply(routing, zebra.connection() != null, sessions, bfd);
  }

  /** A daemon that is no longer needed first closes its sessions in order. */
  private void require(Router asked, Routing routing) {
    Set<Daemon> needed = Needs.of(asked, bgpd.version());
    Set<Daemon> running = EnumSet.noneOf(Daemon.class);
    for (DaemonLink link : links) {
      Connection connection = link.connection();
      boolean closing = connection != null && !connection.isIdle(routing);
      // The end of zebra would restart the other daemons, and so reset the sessions that stay.
      boolean kept = link.equals(zebra) && zebra.hasRun() && (bgpd.isWanted() || bfdd.isWanted());
      link.want(needed.contains(link.daemon()) || closing || kept);
      if (link.mayRun()) {
        running.add(link.daemon());
      }
    }
    int port = needed.contains(Daemon.BGPD) ? routing.router().listenPort() : listenPort;
    if (running.contains(Daemon.ZEBRA) != required.contains(Daemon.ZEBRA)) {
      links.forEach(DaemonLink::expectRestart);
    } else if (port != listenPort) {
      bgpd.expectRestart();
    }
    if (!running.equals(required) || port != listenPort) {
      required = running;
      listenPort = port;
      daemons.require(Set.copyOf(running), port);
    }
  }

  private static boolean advance(DaemonLink link, Routing routing) {
    Connection connection = link.connection();
    try {
      return connection != null && connection.advance(routing);
    } catch (IOException e) {
      link.fail(e);
      return false;
    }
  }

  /** Returns whether a differ must be asked again. */
  private boolean poll(Router router) {
    Connection toBgpd = bgpd.connection();
    try {
      if (toBgpd != null) {
        sessions = VtyReplies.sessions(toBgpd.require("show bgp neighbors json"));
      }
    } catch (IOException e) {
      bgpd.fail(e);
    }
    Connection toBfdd = bfdd.connection();
    try {
      if (toBfdd != null) {
        String peers = toBfdd.require("show bfd peers json");
        bfd = VtyReplies.bfd(peers, toBfdd.require("show bfd peers counters json"));
      }
    } catch (IOException e) {
      bfdd.fail(e);
    }
    long now = System.nanoTime();
    pollNanos = now + (isChanging(router, now) ? QUICK_POLL_NANOS : POLL_NANOS);
    if (toBfdd != null && !toBfdd.differ().omissions().isEmpty()) {
      // The missing route may exist by now.
      toBfdd.replan();
      return true;
    }
    return false;
  }

  private boolean isChanging(Router router, long now) {
    long quiet = now - changedNanos;
    boolean down =
        working.size() < router.neighbors().size()
            || bfd.values().stream().anyMatch(each -> !each.isUp() && !each.isShutDown());
    // bgpd sends its updates some time after the command.
    return quiet < (down ? QUICK_PERIOD_NANOS : POLL_NANOS / 2);
  }

  /** Returns whether a session must be reset. */
  private boolean judge(Router router) {
    Connection toBgpd = bgpd.connection();
    if (toBgpd == null) {
      sessions = Map.of();
    }
    if (bfdd.connection() == null) {
      bfd = Map.of();
    }
    Liveness.Verdict verdict = liveness.judge(router.neighbors(), sessions, bfd);
    if (!verdict.working().equals(working)) {
      working = verdict.working();
      changedNanos = System.nanoTime();
      pollNanos = changedNanos + Math.min(pollNanos - changedNanos, QUICK_POLL_NANOS);
    }
    if (toBgpd != null
        && toBgpd.differ() instanceof BgpDiffer differ
        && !verdict.reset().isEmpty()) {
      verdict.reset().forEach(differ::reset);
      toBgpd.replan();
      return true;
    }
    return false;
  }

  private FrrState state(Router asked, Routing routing) {
    Set<Daemon> needed = Needs.of(asked, bgpd.version());
    List<FrrState.DaemonState> states = new ArrayList<>();
    List<FrrState.Refusal> refused = new ArrayList<>();
    boolean converged = true;
    long errors = 0;
    for (DaemonLink link : links) {
      Connection connection = link.connection();
      if (needed.contains(link.daemon())) {
        states.add(link.state());
      }
      if (connection != null) {
        refused.addAll(connection.problems());
      }
      converged &= connection == null ? !link.isWanted() : connection.isIdle(routing);
      errors += link.errors();
    }
    return new FrrState(
        List.copyOf(states),
        sessions,
        bfd,
        refused.stream().distinct().limit(REFUSED_MAX).toList(),
        converged && refused.isEmpty(),
        errors);
  }

  /** Returns 0 for no limit. */
  private long restMillis() {
    if (links.stream().noneMatch(DaemonLink::isWanted)) {
      return 0;
    }
    long now = System.nanoTime();
    long rest = pollNanos - now;
    for (DaemonLink link : links) {
      rest = Math.min(rest, link.restNanos(now));
    }
    return Math.max(0, Duration.ofNanos(rest).toMillis()) + 1;
  }
}
