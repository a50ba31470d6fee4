package dev.starling.speaker.app;

import dev.starling.core.ServicePlan;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.Membership;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.HostSubnets;
import dev.starling.speaker.announce.address.AddressWorker;
import dev.starling.speaker.announce.bgp.BgpBackend;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpMonitor;
import dev.starling.speaker.announce.link.LinkWorker;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.connections.reset.ResetWorker;
import dev.starling.speaker.feature.FeatureEdge;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.report.assignment.AssignmentReport;
import dev.starling.speaker.report.node.MembershipReport;
import dev.starling.speaker.report.node.NoteReporter;
import dev.starling.speaker.report.node.ProblemMonitor;
import dev.starling.speaker.report.node.ProgressDeadline;
import dev.starling.speaker.report.node.SpeakerHealth;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.report.overview.CommandRoute;
import dev.starling.speaker.report.overview.DrainCheckRoute;
import dev.starling.speaker.report.overview.Overview;
import dev.starling.speaker.report.overview.OwnReport;
import dev.starling.speaker.report.overview.ServiceProbeCheckRoute;
import dev.starling.speaker.report.overview.peers.PeerExchange;
import dev.starling.speaker.report.why.Answerer;
import dev.starling.speaker.report.why.Catalog;
import dev.starling.speaker.report.why.ServiceWarnings;
import dev.starling.speaker.report.why.Suspects;
import dev.starling.speaker.report.why.WhyRoute;
import dev.starling.speaker.serve.control.DrainTurns;
import dev.starling.speaker.serve.http.Health;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.serve.http.NodePages;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.speaker.source.ConfigReloader;
import dev.starling.speaker.source.PlanSource;
import dev.starling.status.answer.Answer;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks each edge of a running speaker for its part of the status. Thread-safe. */
record StatusWiring(
    RunningSpeaker.Identity identity,
    Supplier<SpeakerSettings> settings,
    Supplier<String> scheduling,
    ConfigReloader reloader,
    Loop loop,
    Membership membership,
    PortTable ports,
    LinkWorker links,
    AddressWorker addresses,
    BgpBackend bgp,
    ResetWorker resets,
    Applications applications,
    PlanSource plans,
    List<FeatureEdge> features,
    ProblemMonitor problems) {

  /** How long a request for the state may wait for the loop. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  NodePages pages(ProgressDeadline deadline, BgpMonitor routes, SpeakerMetrics metrics) {
    var health =
        new SpeakerHealth(
            loop, ports, links::lastPollNanos, links::lastTickNanos, deadline::overruns);
    return new NodePages(
        () -> Health.of(health.whyUnhealthy(System.nanoTime())),
        () -> Health.of(health.whyNotReady(routes::pending, this::kubernetes, membership)),
        () -> NodePages.body(ownStatus()),
        metrics::scrape);
  }

  /** Returns the fields of the status that have private text, for the control socket. */
  Map<String, Object> details() {
    ApplicationStatus all = applications.status();
    return Map.of("checks", all.checks(), "commands", all.commands(), "config", reloader.status());
  }

  /** Returns the other members that run this release. */
  List<String> currentMembers() {
    var election = loop.snapshot(PATIENCE);
    if (election == null) {
      return DrainTurns.UNKNOWN_MEMBERS;
    }
    // For 0.5 members: they take no turns.
    return election.reporters().stream()
        .map(ElectionSnapshot.Reporter::node)
        .filter(it -> !it.equals(settings.get().node()) && !loop.outdatedNodes().contains(it))
        .toList();
  }

  /** Leaves out the addresses and the warnings, which take time and have no metric. */
  NodeStatus forMetrics() {
    return gather(loop.status(PATIENCE)).build();
  }

  /** Starts to answer the peers and to warn of Services, and returns the routes under /api. */
  Map<String, HttpRoute> serveCluster(
      PeerExchange peers,
      ServiceWarnings warnings,
      Supplier<List<ServicePlan>> services,
      Runnable checkMove,
      Runnable probeServices) {
    var report = new OwnReport(identity.executed(), settings, bgp::report);
    var overview =
        new Overview(membership.self(), loop::snapshot, core -> whole(core).build(), report, peers);
    var why =
        new WhyRoute(
            wait -> answerer(services, wait), subject -> peers.ask(WhyRoute.KIND, subject));
    peers.register(WhyRoute.KIND, why::answerPeer);
    var check =
        new DrainCheckRoute(
            settings.get().node(), () -> loop.diagnosis().paths(), checkMove, peers);
    peers.register(DrainCheckRoute.KIND, check::answerPeer);
    var probes =
        new ServiceProbeCheckRoute(
            () -> loop.diagnosis().probes(), probeServices, overview::invalidate, peers);
    peers.register(ServiceProbeCheckRoute.KIND, _ -> probes.answerPeer());
    overview.start(settings.get().node(), membership::send);
    var kubernetes = settings.get().kubernetes();
    if (kubernetes != null && kubernetes.events()) {
      Supplier<SpeakerStatus> status = () -> loop.status(PATIENCE);
      var suspects =
          new Suspects(plans::withheldServices, status, bgp::report, overview::unannounced);
      warnings.start(suspects, why, plans::warn);
    }
    Map<String, HttpRoute> routes = new HashMap<>(overview.routes());
    routes.put("/api/why", why);
    routes.put("/api/drain-check", check);
    routes.put("/api/probe-check", probes);
    routes.put(
        Answer.ROUTE, new CommandRoute(reloader::status, this::ownStatus, overview::verdict));
    return routes;
  }

  private @Nullable Answerer answerer(Supplier<List<ServicePlan>> services, Duration wait) {
    var snapshot = loop.snapshot(wait);
    if (snapshot == null) {
      return null;
    }
    List<String> general =
        ports.all().stream().filter(port -> port.state().general()).map(Port::name).toList();
    var catalog = new Catalog(services.get(), general, bgp.report(), plans.clusterServices());
    return new Answerer(gather(snapshot.status()).build(), snapshot.outcome(), catalog);
  }

  /** The edges' parts help to find out why a loop is stuck, so an old state is served too. */
  private NodeStatus ownStatus() {
    long askedNanos = System.nanoTime();
    SpeakerStatus core = loop.status(PATIENCE);
    boolean stale = askedNanos - core.atNanos() > 0;
    return whole(core)
        .stale(stale ? Instants.millisBetween(core.atNanos(), System.nanoTime()) : null)
        .build();
  }

  private StatusAssembler whole(SpeakerStatus core) {
    StatusAssembler status = gather(core).addresses(addresses.report());
    addresses.statusFields().forEach(status::fields);
    if (plans.allocatorStatus() != null) {
      status.warnings(
          AssignmentReport.warnings(
              settings.get(), HostSubnets.all(), loop.diagnosis().peerSubnets()));
    }
    return status;
  }

  private StatusAssembler gather(SpeakerStatus core) {
    SortedMap<String, String> obstacles = new TreeMap<>();
    ports.all().forEach(port -> obstacles.put(port.name(), port.obstacle()));
    long uptimeMillis = NoteReporter.millisSince(identity.executed());
    Diagnosis diagnosis = loop.diagnosis();
    StatusAssembler status =
        new StatusAssembler(core.explained(obstacles))
            .process(identity.version(), uptimeMillis, Instant.now(), scheduling.get())
            .problems(problems.current())
            .notes(problems.notes())
            .diagnosis(diagnosis)
            .reset(resets.status().counts())
            .applications(applications.status())
            .config(reloader.status())
            .membership(
                MembershipReport.of(
                    membership.status(),
                    loop.outdatedNodes(),
                    diagnosis.stalls(),
                    System.nanoTime()))
            .bgp(BgpFields.of(bgp.report()))
            .assignment(
                AssignmentReport.of(
                    plans.allocatorStatus(), plans.allocatorLeader(), settings.get()))
            .kubernetes(kubernetes());
    features.stream().flatMap(it -> Stream.ofNullable(it.statusFields())).forEach(status::fields);
    return status;
  }

  private @Nullable KubernetesStatus kubernetes() {
    return plans.report(links.withheld());
  }
}
