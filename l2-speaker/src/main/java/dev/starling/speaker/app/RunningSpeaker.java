package dev.starling.speaker.app;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.core.RestartState;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.KeyConvergence;
import dev.starling.core.step.problems.Problem;
import dev.starling.frr.daemon.Daemons;
import dev.starling.membership.KeyStretching;
import dev.starling.membership.KeyText;
import dev.starling.membership.Keyring;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.View;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.plan.PlanTargets;
import dev.starling.speaker.announce.address.AddressWorker;
import dev.starling.speaker.announce.bgp.BgpBackend;
import dev.starling.speaker.announce.bgp.observe.BgpMonitor;
import dev.starling.speaker.announce.bgp.observe.UnusedPeers;
import dev.starling.speaker.announce.link.LinkWorker;
import dev.starling.speaker.announce.link.MulticastGroups;
import dev.starling.speaker.announce.link.PeerSeeker;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.announce.link.Ports;
import dev.starling.speaker.announce.link.Routers;
import dev.starling.speaker.apps.health.HealthMonitor;
import dev.starling.speaker.apps.hooks.OwedReleases;
import dev.starling.speaker.apps.probe.ServiceProber;
import dev.starling.speaker.connections.kernel.KernelWorker;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.speaker.feature.FeatureContext;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.hostprobe.EchoProbers;
import dev.starling.speaker.hostprobe.HostProbes;
import dev.starling.speaker.jvm.HeapKeeper;
import dev.starling.speaker.jvm.PortDescriptor;
import dev.starling.speaker.jvm.WarmUps;
import dev.starling.speaker.jvm.realtime.RealTime;
import dev.starling.speaker.loop.EffectExecutor;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.FrameLease;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.NotificationDispatcher;
import dev.starling.speaker.loop.SlowTimer;
import dev.starling.speaker.loop.Watchdog;
import dev.starling.speaker.report.node.BestEffortNotes;
import dev.starling.speaker.report.node.NoteReporter;
import dev.starling.speaker.report.node.ProblemMonitor;
import dev.starling.speaker.report.node.ProblemSource;
import dev.starling.speaker.report.node.ProgressDeadline;
import dev.starling.speaker.report.overview.peers.PeerExchange;
import dev.starling.speaker.report.why.ServiceWarnings;
import dev.starling.speaker.serve.control.Control;
import dev.starling.speaker.serve.http.HostGuard;
import dev.starling.speaker.serve.http.HttpEndpoint;
import dev.starling.speaker.serve.metrics.EdgeCounters;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.speaker.serve.systemd.ShutdownDelay;
import dev.starling.speaker.serve.systemd.StatusLine;
import dev.starling.speaker.serve.systemd.SystemdNotifier;
import dev.starling.speaker.source.ConfigReloader;
import dev.starling.speaker.source.FilePlanSource;
import dev.starling.speaker.source.PlanSource;
import dev.starling.speaker.source.file.FileSource;
import dev.starling.speaker.source.kubernetes.KubernetesPlanSource;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the speaker's threads together, starts them and stops them. */
final class RunningSpeaker {
  private static final Logger LOG = LoggerFactory.getLogger(RunningSpeaker.class);

  /** The core ends a drain by itself within this time. */
  private static final Duration DRAIN_TIME = Duration.ofMillis(1_500);

  /** A late loop gets the default stall grace more. Only its last step keeps the connections. */
  private static final Duration DRAIN_LIMIT = DRAIN_TIME.plusSeconds(3);

  private static final Duration LEAVE_LIMIT = Duration.ofMillis(1_500);

  /** From the start of the stop, for a BGP session with graceful restart to return. */
  private static final Duration RECONNECT_LIMIT = Duration.ofMillis(3_400);

  private final CountDownLatch left = new CountDownLatch(1);
  private final CompletableFuture<Boolean> joined = new CompletableFuture<>();
  private final PeerExchange peers = new PeerExchange();
  private final ResetWorker resets = new ResetWorker(this::send);
  private final ServiceWarnings warnings = new ServiceWarnings();
  private final ShutdownDelay shutdown = new ShutdownDelay(System.getenv());
  private final FatalErrorHandler fatalErrors;
  private final EventQueue queue;
  private final Membership membership;
  private final PortDescriptor portDescriptor;
  private final HostProbes hostProbes;
  private final FrameLease permit;
  private final PortTable ports;
  private final Routers routers;
  private final NoteReporter reporter;
  private final NotificationDispatcher notifications;
  private final Loop loop;
  private final HeapKeeper heap;
  private final SlowTimer timer;
  private final Watchdog watchdog;
  private final MulticastGroups groups;
  private final LinkWorker links;
  private final AddressWorker addresses;
  private final KernelWorker kernel;
  private final List<FeatureEdge> features;
  private final ServiceProber probes;
  private final BgpBackend bgp;
  private final BgpMonitor bgpMonitor;
  private final Control control;

  private final PlanSource plans;
  private final DeadPodWiring deadPods;
  private final Applications applications;
  private final ProgressDeadline deadline;
  private final ProblemMonitor problems;
  private final SystemdNotifier systemd;
  private volatile @Nullable ConfigReloader reloader;
  private @Nullable HttpEndpoint http;
  private volatile SpeakerSettings inForce;
  private volatile List<ServicePlan> services = List.of();
  private volatile @Nullable RealTime realTime;
  private volatile @Nullable RestartState restartState;

  /**
   * What a process is.
   *
   * @param version of the program
   * @param executed when it was started
   */
  record Identity(String version, Instant executed) {}

  /** Connects the parts. No thread calls back into this object before {@link #join}. */
  private RunningSpeaker(
      SpeakerSettings config,
      HealthMonitor health,
      Keyring keys,
      Identity identity,
      FatalErrorHandler fatalErrors,
      Runnable restart) {
    this.fatalErrors = fatalErrors;
    queue = new EventQueue(System::nanoTime, fatalErrors);
    inForce = config;
    bgp = BgpWiring.backend(() -> inForce, this::startDaemons, queue, fatalErrors);
    var echo = new EchoProbers(config.bind());
    var offered = new FeatureContext(() -> inForce, queue::post, kernelHost(config), peers);
    features = SpeakerFeatures.connect(offered);
    deadPods = new DeadPodWiring(config, resets, features);
    membership = MembershipWiring.create(config, keys, echo, membershipEvents());
    portDescriptor = new PortDescriptor(config.bind(), config.port());
    permit = new FrameLease(membership::leaseUntilNanos, System.nanoTime());
    ports = new PortTable(System::nanoTime, permit);
    routers = new Routers(ports, () -> inForce.bgp().enabled());
    fatalErrors.silencedBy(ports::silence);
    kernel = new KernelWorker(offered.host(), queue::post, SpeakerFeatures::extendForwarding);
    var network = new HostProbeNetwork(ports, kernel, () -> inForce);
    hostProbes = new HostProbes(network, echo, queue::offer);
    probes = new ServiceProber(config, kernel::probeToken, this::send, queue::post);
    var self = new Control.Identity(config.node(), config.cluster(), config.http().address());
    control = new Control(System.getenv(), self, queue::post);
    plans = planSource(config, restart);

    applications =
        new Applications(
            config, health, control.states(), permit, this::stallGraceNanos, queue, features);
    groups = new MulticastGroups(fatalErrors);
    Ports.Host host = Ports.Host.real(groups, queue);
    links =
        new LinkWorker(
            thread -> new Ports(ports, queue, host, permit, thread),
            kernel::checkPorts,
            fatalErrors);
    addresses =
        new AddressWorker(
            config, queue::post, this::isSettled, ports::addresses, SpeakerFeatures::followers);
    reporter = new NoteReporter(identity.executed(), SpeakerFeatures::lineOf, this::warmUp);
    reporter.forwardTo(this::onNote);
    notifications = new NotificationDispatcher(reporter);
    loop = loop(config);
    heap =
        new HeapKeeper(loop::isCalm, membership::announcePause, config.detection().viewTimeout());
    timer = new SlowTimer(fatalErrors);
    watchdog = new Watchdog(loop::turnNanos, fatalErrors);
    deadline =
        new ProgressDeadline(
            membership::activity, loop::transientState, config.settle(), System::nanoTime);
    bgpMonitor = new BgpMonitor(bgp::report, loop::isSettled);
    bgp.listen(_ -> bgpMonitor.logChanges());
    problems = new ProblemMonitor(problemSources(config), this::isNote);
    var state = new SystemdNotifier.Sources(bgpMonitor::isReady, loop::turnNanos, this::statusLine);
    systemd = SystemdNotifier.of(System.getenv(), state);
  }

  /** Joins the group and opens the links, in the background. */
  private void join() {
    beforePlan(inForce);
    control.restore(
        event -> {
          features.forEach(feature -> feature.restore(event));
          queue.post(event);
        });
    plans.start();
    applications.postTo(queue::post);
    // Without its port this may be a second speaker, and the host belongs to the first.
    fatalErrors.runAfter(joined, addresses::begin);
    fatalErrors.runAfter(joined, applications::begin);
    fatalErrors.runAfter(joined, kernel::begin);
    fatalErrors.runAfter(joined, () -> features.forEach(FeatureEdge::begin));
    fatalErrors.runAfter(joined, portDescriptor::begin);
    fatalErrors.runAfter(joined, () -> plans.beginPing(links::withheld));
    routers.start();
    loop.start();
    watchdog.start(timer);
    heap.start(timer);
  }

  private PlanSource planSource(SpeakerSettings config, Runnable restart) {
    var targets =
        new PlanTargets(
            membership::expect,
            SpeakerFeatures.amendPlans(features, this::planChanged),
            () -> membership.start(new PeerSeeker(config.bind(), ports)));
    return config.kubernetes() == null
        ? new FilePlanSource(config, targets)
        : new KubernetesPlanSource(config, targets, restart, fatalErrors);
  }

  private MembershipEvents membershipEvents() {
    var events = new MembershipEvents(queue, this::onView);
    deadPods.listenTo(events);
    features.forEach(feature -> feature.listenTo(events));
    return events.divertingTo(
        (from, payload) ->
            peers.accept(from, payload)
                || resets.accept(from, payload)
                || probes.accept(from, payload));
  }

  private void send(MemberId to, byte[] payload) {
    membership.send(to, payload);
  }

  private Daemons startDaemons() {
    return BgpWiring.startDaemons(
        inForce.frr(),
        () -> bgp.isStopping() || BgpWiring.controlsRoutes(loop),
        this::stallGraceNanos);
  }

  private KernelWorker.Host kernelHost(SpeakerSettings config) {
    return new KernelWorker.Host(
        config.node(),
        config.cluster(),
        config.bind(),
        config.kubernetes() != null,
        () -> ports.all().stream().filter(port -> port.info().present()).map(Port::name).toList());
  }

  private void planChanged(Event.PlanChanged plan) {
    features.forEach(feature -> feature.plan(plan));
    kernel.plan(plan);
    deadPods.plan(plan);
    control.post(plan);
  }

  private long stallGraceNanos() {
    return loop.diagnosis().stalls().graceNanos();
  }

  private String statusLine() {
    return StatusLine.of(
        loop.status(Duration.ofMillis(100)), bgpMonitor.summary(), problems.current());
  }

  private List<ProblemSource> problemSources(SpeakerSettings config) {
    return List.of(
        ProblemWiring.ofProgress(deadline),
        ProblemWiring.ofCore(loop),
        ProblemWiring.ofPeers(config.bind(), membership, loop),
        ProblemSource.published(addresses::problems),
        ProblemSource.published(applications::problems),
        ProblemSource.published(kernel::problems),
        ProblemWiring.ofFeatures(features, FeatureEdge::hostProblems),
        ProblemSource.published(routers::problems),
        ProblemWiring.ofFiles(control.storedFiles(), () -> reloader),
        ProblemWiring.ofPlans(plans),
        ProblemSource.published(() -> UnusedPeers.problems(inForce)),
        ProblemWiring.ofFeatureFiles(features),
        new ProblemSource(bgpMonitor::poll, bgpMonitor::isQuiet),
        ProblemSource.published(deadPods::problems),
        ProblemWiring.ofFeatures(features, FeatureEdge::clusterProblems),
        ProblemSource.published(() -> resets.status().problems()),
        ProblemWiring.ofAssignment(plans),
        ProblemWiring.ofUnadvertised(plans),
        ProblemWiring.ofUnassigned(plans),
        new ProblemSource(() -> BestEffortNotes.ofOptOut(inForce), () -> true));
  }

  private boolean isNote(Problem problem) {
    return BestEffortNotes.isNote(
        problem, inForce, SpeakerFeatures.needForwarding(loop.diagnosis()));
  }

  /**
   * Starts a speaker.
   *
   * @param keys from the key file, or else from the Secret
   * @param restart asks for the end of the process, where only a new one can go on
   */
  static RunningSpeaker start(
      FileSource source,
      List<KeyText> keys,
      Identity identity,
      FatalErrorHandler fatalErrors,
      OwedReleases owed,
      Runnable restart) {
    SpeakerSettings config = source.inForce();
    if (config.kubernetes() != null) {
      WarmUps.handshake();
    }
    // The checks run while the key is derived, so that their first results delay no claim.
    HealthMonitor health = HealthMonitor.start(source.inForce(), Path.of(source.name()));
    KeyStretching stretching = new KeyStretching(config.cluster());
    RunningSpeaker speaker =
        new RunningSpeaker(
            source.inForce(), health, stretching.ring(keys), identity, fatalErrors, restart);
    speaker.applications.beforeClaim(
        owed, () -> speaker.loop.afterLease(speaker.addresses::awaitFollowers));
    // Frees the key derivation's memory while no peer can notice the pause.
    speaker.heap.collectNow();
    speaker.join();
    if (config.realtime()) {
      speaker.realTime = RealTime.begin();
    }
    speaker.observe(source, keys, stretching, identity);
    ProblemWiring.addWriters(speaker.control.storedFiles(), source, owed, speaker.plans);
    speaker.control.listen(health::notPassedSince);
    speaker.systemd.start(speaker.timer);
    return speaker;
  }

  /** What is not needed to own an IP: reloading, metrics, HTTP. */
  private void observe(
      FileSource source, List<KeyText> keys, KeyStretching stretching, Identity identity) {
    var refusals = new RefusalCounter();
    var targets =
        new ConfigReloader.Targets(
            membership, this::reconfigure, refusals, heap::hint, fatalErrors);
    ConfigReloader reloading =
        new ConfigReloader(source, keys, stretching, targets, InstantSource.system());
    reloader = reloading;
    reloading.start();
    bgp.listen(plans::routesChanged);
    deadPods.start(plans, ports, hostProbes, loop, membership);
    plans.watch(reloading::secretChanged, () -> isKeySettled(reloading));
    problems.start(timer);
    var status =
        new StatusWiring(
            identity,
            () -> inForce,
            () -> RealTime.statusOf(realTime),
            reloading,
            loop,
            membership,
            ports,
            links,
            addresses,
            bgp,
            resets,
            applications,
            plans,
            features,
            problems);
    control.detailsFrom(status::details);
    control.turns().connect(peers, status::currentMembers);
    SpeakerMetrics metrics =
        new SpeakerMetrics(status::forMetrics, this::counters, SpeakerFeatures.metrics());
    reporter.count(metrics::note);
    refusals.count(metrics);
    http =
        HttpEndpoint.start(
            inForce.http().address(),
            status.pages(deadline, bgpMonitor, metrics),
            status.serveCluster(
                peers, warnings, () -> services, kernel::wantCheck, probes::wantCheck),
            () -> HostGuard.of(inForce));
  }

  private EdgeCounters counters() {
    return EdgeCounters.of(
        ports, queue, loop, notifications, addresses.errors(), SpeakerFeatures.counters(features));
  }

  private void reconfigure(SpeakerSettings changed) {
    inForce = changed;
    beforePlan(changed);
    plans.reconfigure(changed);
    addresses.configure(changed);
    deadPods.configure(changed);
    applications.reconfigure(changed);
  }

  private void beforePlan(SpeakerSettings config) {
    CoreWiring.configure(config, queue);
    features.forEach(feature -> feature.configure(config));
    applications.beforePlan(config);
    bgp.configureRestart(config.restartGrace(), this::isSettled);
  }

  private boolean isSettled() {
    return loop.isSettled();
  }

  private void onNote(Note note) {
    plans.onNote(note);
    peers.onNote(note);
    control.onNote(note);
  }

  private void onRestart(RestartState state) {
    restartState = state;
    left.countDown();
  }

  private void onView(View view) {
    joined.complete(true);
    plans.viewInstalled(view);
    peers.onView(view);
    resets.onView(view.members());
  }

  private void ownersChanged(Owners owners) {
    services = owners.wanted().services();
    plans.ownersChanged(owners);
    control.ownersChanged(owners);
    warnings.ownersChanged(owners);
    features.forEach(feature -> feature.ownersChanged(owners));
    applications.ownersChanged(
        owners,
        loop.knowsOwners(),
        loop.knowsOwners() && !isSettled(),
        loop.draining(),
        loop.takenOver(),
        loop.mandate());
  }

  private void warmUp() {
    WarmUps.failover(loop, membership::status, inForce, kernel.isUsed(), heap);
  }

  private boolean isKeySettled(ConfigReloader reloading) {
    return reloading.followsSecret() && KeyConvergence.isComplete(membership.status());
  }

  private Loop loop(SpeakerSettings config) {
    EffectExecutor executor =
        new EffectExecutor(
            ports,
            links::configure,
            membership,
            notifications,
            left::countDown,
            this::ownersChanged,
            System::nanoTime);
    executor.setAddressesBy(addresses::apply);
    executor.runChecksBy(applications::rerun);
    executor.askKernelBy(kernel::ask);
    executor.askKernelBy(addresses::ask);
    executor.askKernelBy(control::ask);
    executor.probeServicesBy(probes::run, probes::probeAbsent);
    executor.setRoutesBy(bgp::apply);
    executor.probeSourceBy(plans.monitor(queue::post));
    features.forEach(feature -> feature.registerEffects(executor));
    executor.probeHostsBy(hostProbes::order);
    hostProbes.start();
    executor.servePrimariesBy(applications::serve);
    executor.restartBy(this::onRestart);
    executor.askKernelBy(resets::ask);
    var core = CoreWiring.create(config, membership);
    return new Loop(queue, core, executor, System::nanoTime, permit, fatalErrors);
  }

  /** Reads the files again, since a person asks. */
  void reload() {
    ConfigReloader reloading = reloader;
    if (reloading != null) {
      reloading.pollNow();
    }
  }

  /** Returns how much longer {@link #end} may take because of commands and a shutdown. */
  Duration commandsLimit() {
    return applications.stopLimit().plus(applications.handoverLimit()).plus(shutdown.limit());
  }

  /** Decides whether this speaker should try to keep its IPs for the next one. */
  boolean decideRestart(Ending ending) throws InterruptedException {
    return inForce.restartGrace().isPositive()
        && switch (ending) {
          case STOP -> false;
          case RESTART -> true;
          case TERMINATE -> plans.inquireRestart();
        };
  }

  /**
   * Hands over, falls silent, leaves the group and closes everything, within 7.5 s.
   *
   * @param restart asks the core to keep the IPs; it hands them over if the group cannot hold them
   */
  void end(boolean restart) throws InterruptedException {
    long beganNanos = System.nanoTime();
    problems.close();
    warnings.close();
    control.close();
    features.forEach(FeatureEdge::beginStop);
    applications.beginStop();
    queue.post(restart ? new Event.RestartRequested() : new Event.DrainRequested());
    systemd.stopping(commandsLimit().plusSeconds(10));
    shutdown.begin();
    long limitMillis = DRAIN_LIMIT.plus(applications.handoverLimit()).toMillis();
    boolean drained = left.await(limitMillis, TimeUnit.MILLISECONDS);
    ports.silence();
    timer.close();
    loop.stop();
    RestartState state = restartState;
    boolean keeping = state != null;
    if (state != null) {
      applications.expectRestart();
      addresses.expectRestart();
      bgp.beginRestart();
    } else {
      applications.leaveDrains(restart);
      long spentNanos = Math.min(System.nanoTime() - beganNanos, DRAIN_TIME.toNanos());
      bgp.beginStop(RECONNECT_LIMIT.minusNanos(spentNanos));
    }
    Thread taking = Thread.ofPlatform().daemon().name("kube-end").start(plans::close);
    portDescriptor.close();
    MembershipWiring.leave(membership, LEAVE_LIMIT);
    leaveHost(restart, beganNanos + DRAIN_LIMIT.toNanos());
    if (reloader != null) {
      reloader.close();
    }
    taking.join(LEAVE_LIMIT);
    RealTime asked = realTime;
    if (asked != null) {
      asked.close();
    }
    hostProbes.stop();
    links.close();
    groups.close();
    ports.all().forEach(Port::close);
    if (state != null && inForce.kubernetes() == null) {
      control.save(state);
    }
    peers.close();
    resets.close();
    shutdown.end(kernel::isDraining);
    applications.finishStop();
    control.closeFiles();
    notifications.close();
    if (http != null) {
      http.close();
    }
    LOG.info(
        "ended{}",
        keeping ? " for a restart, and kept its IPs" : drained ? "" : ", not drained in time");
  }

  private void leaveHost(boolean restart, long limitNanos) throws InterruptedException {
    kernel.close(limitNanos);
    bgp.awaitStop();
    for (FeatureEdge feature : features) {
      feature.leaveHost();
    }
    plans.endPing();
    deadPods.close();
    addresses.close(limitNanos);
    if (joined.isDone()) {
      ExitCleanup.clean(inForce, kernel, restart, plans.mustRemoveRules(), limitNanos);
    }
  }
}
