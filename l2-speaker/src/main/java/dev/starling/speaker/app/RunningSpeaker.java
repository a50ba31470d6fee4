package dev.starling.speaker.app;

import dev.starling.frr.daemon.Daemons;
import dev.starling.frr.daemon.GuardOptions;
import dev.starling.frr.daemon.GuardedDaemons;
import dev.starling.membership.KeyStretching;
import dev.starling.membership.Keyring;
import dev.starling.membership.Membership;
import dev.starling.membership.Problem;
import dev.starling.membership.View;
import dev.starling.membership.detect.DetectorSettings;
import dev.starling.membership.jgroups.Config;
import dev.starling.membership.jgroups.JGroupsMembership;
import dev.starling.speaker.address.AddressWorker;
import dev.starling.speaker.assignment.AssignmentProblems;
import dev.starling.speaker.assignment.AssignmentReport;
import dev.starling.speaker.assignment.UnadvertisedServices;
import dev.starling.speaker.bgp.BgpWorker;
import dev.starling.speaker.bgp.observe.BgpMonitor;
import dev.starling.speaker.bgp.observe.UnusedPeers;
import dev.starling.speaker.config.ExtendedConfig;
import dev.starling.speaker.config.SpeakerConfig;
import dev.starling.speaker.config.bgp.FrrSettings;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.Owners;
import dev.starling.speaker.core.Speaker;
import dev.starling.speaker.core.cluster.KeyConvergence;
import dev.starling.speaker.file.FileSource;
import dev.starling.speaker.health.HealthMonitor;
import dev.starling.speaker.http.Findings;
import dev.starling.speaker.http.HttpEndpoint;
import dev.starling.speaker.jvm.HeapKeeper;
import dev.starling.speaker.jvm.WarmUps;
import dev.starling.speaker.link.Gateways;
import dev.starling.speaker.link.HostInterfaces;
import dev.starling.speaker.link.HostSubnets;
import dev.starling.speaker.link.LinkWorker;
import dev.starling.speaker.link.MulticastGroups;
import dev.starling.speaker.link.PcapOpener;
import dev.starling.speaker.link.PeerSeeker;
import dev.starling.speaker.link.Port;
import dev.starling.speaker.link.PortTable;
import dev.starling.speaker.link.Ports;
import dev.starling.speaker.loop.EffectExecutor;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.FramePermit;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.NotificationDispatcher;
import dev.starling.speaker.loop.Watchdog;
import dev.starling.speaker.metrics.SpeakerMetrics;
import dev.starling.speaker.realtime.RealTime;
import dev.starling.speaker.source.ConfigReloader;
import dev.starling.speaker.source.FilePlanSource;
import dev.starling.speaker.source.PlanSource;
import dev.starling.speaker.status.BindLinkProblems;
import dev.starling.speaker.status.NoteReporter;
import dev.starling.speaker.status.ProblemMonitor;
import dev.starling.speaker.status.ProgressDeadline;
import dev.starling.speaker.status.StatusProvider;
import dev.starling.speaker.systemd.StatusLine;
import dev.starling.speaker.systemd.SystemdNotifier;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the speaker's threads together, starts them and stops them. */
final class RunningSpeaker {
  private static final Logger LOG = LoggerFactory.getLogger(RunningSpeaker.class);
  private static final long DRAIN_LIMIT_MILLIS = 1_500;
  private static final Duration LEAVE_LIMIT = Duration.ofMillis(1_500);

  /** From the start of the stop, for a BGP session with graceful restart to return. */
  private static final Duration RECONNECT_LIMIT = Duration.ofMillis(3_400);

  /** A loop that has not turned for this long controls no route, so the guard's lease ends. */
  private static final long LOOP_STALL_NANOS = 2_000_000_000L;

  private final CountDownLatch left = new CountDownLatch(1);
  private final FatalErrorHandler fatalErrors;
  private final EventQueue queue;
  private final Membership membership;
  private final FramePermit permit;
  private final PortTable ports;
  private final NoteReporter reporter;
  private final NotificationDispatcher notifications;
  private final Loop loop;
  private final HeapKeeper heap;
  private final Watchdog watchdog;
  private final MulticastGroups groups;
  private final LinkWorker links;
  private final AddressWorker addresses;
  private final BgpWorker bgp;
  private final BgpMonitor bgpMonitor;
  private final PlanSource plans;
  private final Applications applications;
  private final ProgressDeadline deadline;
  private final ProblemMonitor problems;
  private final SystemdNotifier systemd;
  private @Nullable ConfigReloader reloader;
  private @Nullable HttpEndpoint http;
  private volatile ExtendedConfig inForce;
  private volatile @Nullable RealTime realTime;

  /**
   * What a process is.
   *
   * @param version of the program
   * @param executed when it was started
   */
  record Identity(String version, Instant executed) {}

  /** Joins the group and opens the links, in the background. */
  private RunningSpeaker(
      ExtendedConfig extended,
      HealthMonitor health,
      Keyring keys,
      Identity identity,
      FatalErrorHandler fatalErrors,
      Runnable restart) {
    SpeakerConfig config = extended.base();
    this.fatalErrors = fatalErrors;
    queue = new EventQueue(System::nanoTime, fatalErrors);
    inForce = extended;
    bgp = new BgpWorker(this::startDaemons, queue::post, fatalErrors);
    var joined = new CompletableFuture<Boolean>();
    membership =
        membership(config, keys, new MembershipEvents(queue, view -> onView(view, joined)));
    permit = new FramePermit(membership::permitUntilNanos, System.nanoTime());
    ports = new PortTable(System::nanoTime, permit);
    fatalErrors.silencedBy(ports::silence);
    var targets =
        new PlanSource.Targets(
            membership::expect,
            queue::post,
            () -> membership.start(new PeerSeeker(config.bind(), ports)));
    plans = PlanSource.of(extended, targets, restart, fatalErrors);
    plans.start();
    applications = new Applications(extended, health, queue::post, permit);
    groups = new MulticastGroups(fatalErrors);
    var host =
        new Ports.Host(
            System::nanoTime, new PcapOpener(), groups, Gateways::read, new HostInterfaces());
    links = new LinkWorker(thread -> new Ports(ports, queue, host, permit, thread), fatalErrors);
    addresses = new AddressWorker(extended, queue::post);
    // Without its port this may be a second speaker, and the host belongs to the first.
    var _ = joined.thenRun(addresses::begin);
    var _ = joined.thenRun(applications::begin);
    reporter = new NoteReporter(identity.executed(), this::warmUp);
    reporter.forwardTo(plans::onNote);
    notifications = new NotificationDispatcher(reporter);
    loop = loop(config);
    heap = new HeapKeeper(loop::isCalm, membership::announcePause, config.detection().timeout());
    loop.start();
    watchdog = new Watchdog(loop::turnNanos, fatalErrors);
    watchdog.start();
    deadline =
        new ProgressDeadline(
            membership::activity, loop::transientState, config.settle(), System::nanoTime);
    bgpMonitor = new BgpMonitor(bgp::report, loop::isSettled);
    bgp.listen(_ -> bgpMonitor.logChanges());
    problems = new ProblemMonitor(problemSources(config));
    systemd =
        SystemdNotifier.of(
            System.getenv(),
            new SystemdNotifier.Sources(bgpMonitor::isReady, loop::turnNanos, this::statusLine));
  }

  private Daemons startDaemons() {
    FrrSettings frr = inForce.frr();
    Path sockets = frr.sockets() == null ? null : Path.of(frr.sockets());
    return GuardedDaemons.start(
        new GuardOptions(Path.of(frr.programs()), sockets, frr.external(), frr.guardTimeout()),
        () -> bgp.isStopping() || System.nanoTime() - loop.turnNanos() < LOOP_STALL_NANOS);
  }

  private String statusLine() {
    return StatusLine.of(
        loop.status(Duration.ofMillis(100)), bgpMonitor.summary(), problems.current());
  }

  private List<Supplier<List<Problem>>> problemSources(SpeakerConfig config) {
    return List.of(
        deadline,
        () -> loop.diagnosis().problems(),
        new BindLinkProblems(config.bind(), membership::problems),
        addresses::problems,
        plans::keyProblems,
        () -> UnusedPeers.problems(inForce),
        bgpMonitor::poll,
        new AssignmentProblems(plans::allocatorStatus, System::nanoTime),
        new UnadvertisedServices(
            plans::allocatorStatus, plans::unadvertisedServices, System::nanoTime));
  }

  /**
   * Starts a speaker.
   *
   * @param first what {@code source} has given
   * @param restart asks for the end of the process, where only a new one can go on
   */
  static RunningSpeaker start(
      FileSource source,
      FileSource.Outcome.Applied first,
      Identity identity,
      FatalErrorHandler fatalErrors,
      Runnable restart) {
    SpeakerConfig config = first.config();
    if (config.kubernetes() != null) {
      WarmUps.handshake();
    }
    // The checks run while the key is derived, so that their first results delay no claim.
    HealthMonitor health = HealthMonitor.start(source.inForce(), Path.of(source.name()));
    KeyStretching stretching = new KeyStretching(config.cluster());
    RunningSpeaker speaker =
        new RunningSpeaker(
            source.inForce(),
            health,
            stretching.ring(first.keys()),
            identity,
            fatalErrors,
            restart);
    if (config.realtime()) {
      speaker.realTime = RealTime.begin();
    }
    speaker.observe(source, first, stretching, identity);
    speaker.systemd.start();
    return speaker;
  }

  /** What is not needed to own an IP: reloading, metrics, HTTP. */
  private void observe(
      FileSource source,
      FileSource.Outcome.Applied first,
      KeyStretching stretching,
      Identity identity) {
    var refusals = new Refusals();
    var targets =
        new ConfigReloader.Targets(
            membership, this::reconfigure, refusals, heap::hint, fatalErrors);
    ConfigReloader reloading =
        new ConfigReloader(source, first, stretching, targets, InstantSource.system());
    reloader = reloading;
    reloading.start();
    bgp.listen(plans::routesChanged);
    plans.watch(reloading::secretChanged, () -> isKeySettled(reloading));
    StatusProvider statusProvider =
        new StatusProvider(
            new StatusProvider.Parts(
                loop,
                queue,
                ports,
                links::lastPollNanos,
                links::lastTickNanos,
                membership,
                reloading::status,
                notifications,
                this::scheduling,
                deadline::overruns,
                () -> plans.report(links.withheld()),
                bgpMonitor::pending),
            identity.version(),
            identity.executed(),
            System::nanoTime);
    problems.start();
    SpeakerMetrics metrics =
        new SpeakerMetrics(
            statusProvider.numbers(),
            problems::current,
            statusProvider::subnets,
            applications::status);
    metrics.countAddressErrors(addresses::errors);
    metrics.readBgp(bgp::report);
    metrics.readAllocator(plans::allocatorStatus);
    reporter.count(metrics);
    refusals.count(metrics);
    http = HttpEndpoint.start(first.config().http(), statusProvider.http(metrics), this::findings);
  }

  private Findings findings() {
    return new Findings(
        problems.current(),
        loop.diagnosis().links(),
        addresses.report(),
        applications.status(),
        bgp.report(),
        AssignmentReport.of(
            plans.allocatorStatus(), plans.allocatorLeader(), inForce, HostSubnets::all));
  }

  private void reconfigure(ExtendedConfig changed) {
    inForce = changed;
    plans.reconfigure(changed);
    addresses.configure(changed);
    applications.reconfigure(changed);
  }

  private void onView(View view, CompletableFuture<Boolean> joined) {
    joined.complete(true);
    plans.viewInstalled(view);
  }

  private void ownersChanged(Owners owners) {
    plans.ownersChanged(owners);
    applications.ownersChanged(owners, loop.isSettled());
  }

  private void warmUp() {
    WarmUps.failover(loop::isCalm, heap);
  }

  private boolean isKeySettled(ConfigReloader reloading) {
    return reloading.followsSecret() && KeyConvergence.isComplete(membership.status());
  }

  private String scheduling() {
    RealTime asked = realTime;
    return asked == null ? "normal" : asked.status();
  }

  private static Membership membership(
      SpeakerConfig config, Keyring keys, Membership.Listener listener) {
    SpeakerConfig.Detection detection = config.detection();
    return new JGroupsMembership(
        new Config(
            config.node(),
            config.cluster(),
            new InetSocketAddress(config.bind(), config.port()),
            DetectorSettings.of(detection.interval(), detection.timeout(), detection.observers()),
            keys,
            FilePlanSource.peers(config),
            Config.Policy.standard(),
            new SecureRandom()),
        listener);
  }

  private Loop loop(SpeakerConfig config) {
    Speaker core =
        new Speaker(
            membership.self(),
            config.node(),
            new Speaker.Patience(config.settle().toNanos(), config.detection().timeout().toNanos()),
            membership.self().incarnation(),
            System.nanoTime());
    EffectExecutor executor =
        new EffectExecutor(
            ports,
            links::configure,
            membership,
            notifications,
            left::countDown,
            this::ownersChanged,
            System::nanoTime);
    executor.holdAddressesBy(addresses::hold);
    executor.setRoutesBy(bgp::apply);
    return new Loop(queue, core, executor, System::nanoTime, permit, fatalErrors);
  }

  /** Reads the files again, since a person asks. */
  void reload() {
    ConfigReloader reloading = reloader;
    if (reloading != null) {
      reloading.pollNow();
    }
  }

  /** Returns how much longer {@link #end} may take because of commands. */
  Duration commandsLimit() {
    return applications.stopLimit();
  }

  /** Hands over, falls silent, leaves the group and closes everything, within 4.5 s. */
  void end() throws InterruptedException {
    long beganNanos = System.nanoTime();
    problems.close();
    applications.beginStop();
    queue.post(new Event.DrainRequested());
    systemd.stopping();
    boolean drained = left.await(DRAIN_LIMIT_MILLIS, TimeUnit.MILLISECONDS);
    ports.silence();
    watchdog.close();
    loop.stop();
    bgp.beginStop(RECONNECT_LIMIT.minusNanos(System.nanoTime() - beganNanos));
    Thread taking = Thread.ofPlatform().daemon().name("kube-end").start(plans::close);
    Thread leaving = Thread.ofPlatform().daemon().name("leave").start(membership::close);
    if (!leaving.join(LEAVE_LIMIT)) {
      LOG.warn("the group did not let this speaker leave in time; it will be found missing");
    }
    bgp.awaitStop();
    addresses.close();
    if (reloader != null) {
      reloader.close();
    }
    taking.join(LEAVE_LIMIT);
    RealTime asked = realTime;
    if (asked != null) {
      asked.close();
    }
    links.close();
    groups.close();
    ports.all().forEach(Port::close);
    applications.finishStop();
    notifications.close();
    if (http != null) {
      http.close();
    }
    LOG.info("ended{}", drained ? "" : ", not drained in time");
  }

  /** Counts refused configurations, from when there are metrics. */
  private static final class Refusals implements Runnable {
    private volatile @Nullable SpeakerMetrics metrics;

    private void count(SpeakerMetrics made) {
      metrics = made;
    }

    @Override
    public void run() {
      SpeakerMetrics counting = metrics;
      if (counting != null) {
        counting.configRefused();
      }
    }
  }
}
