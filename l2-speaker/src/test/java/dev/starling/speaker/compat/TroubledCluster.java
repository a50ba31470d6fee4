package dev.starling.speaker.compat;

import dev.starling.core.Note;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.health.PrivateText;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.linkcheck.Reach;
import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.problems.Problem;
import dev.starling.kube.model.NodeExclusion;
import dev.starling.kube.pipeline.ClusterService;
import dev.starling.kube.plan.Unplanned;
import dev.starling.membership.MemberId;
import dev.starling.membership.MembershipStatus;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.apps.hooks.ApplicationSamples;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.report.assignment.AssignmentReport;
import dev.starling.speaker.report.node.MembershipReport;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.report.overview.Overview;
import dev.starling.speaker.report.overview.OwnReport;
import dev.starling.speaker.report.overview.peers.PeerExchange;
import dev.starling.speaker.report.why.WhyRoute;
import dev.starling.speaker.report.why.WhySamples;
import dev.starling.speaker.serve.http.HttpRoute;
import dev.starling.speaker.source.KubernetesReport;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The routes of a speaker n1 that has one fault of each kind. Its peer n2 is a mirror: each message
 * to n2 returns as one from n2. The member n3 is too old to report.
 */
final class TroubledCluster implements AutoCloseable {
  private static final MemberId N1 = MemberId.of("n1", 1);
  private static final MemberId N2 = MemberId.of("n2", 1);
  private static final SpeakerSettings CONFIG =
      Configs.extended(
          "{bind: 192.0.2.1, keyFile: key, kubernetes: {namespace: lb, drainAnnotation: a.b/drain}}");
  private static final MembershipStatus MEMBERSHIP =
      new MembershipStatus(
          "shop",
          "",
          true,
          List.of(new MembershipStatus.Key("ab12", true, true, 5, List.of())),
          List.of(
              new MembershipStatus.PeerState("n2", true, 9, true, "cd34", 12),
              new MembershipStatus.PeerState("n4", true, 9, false, "", MembershipStatus.NEVER)),
          new MembershipStatus.Counts(0, 0, 0, 0, 0, 0, 0, 0),
          new TreeMap<>());
  private static final List<ClusterService> SERVICES =
      List.of(
          new ClusterService("shop/web", List.of(), "noIPAllocated", "", Map.of(), null, Set.of()),
          new ClusterService(
              "shop/db",
              List.of("192.0.2.9"),
              "noCandidate",
              "all 2",
              Map.of("n1", NodeExclusion.CORDONED, "n2", NodeExclusion.NO_LOCAL_ENDPOINT),
              null,
              Set.of()),
          new ClusterService(
              "test/db", List.of("10.0.0.80"), "ipTaken", "", Map.of(), null, Set.of()),
          new ClusterService("shop/mail", List.of("10.0.0.81"), "", "", Map.of(), null, Set.of()));
  private static final KubernetesStatus KUBERNETES =
      KubernetesReport.of(
          null,
          null,
          List.of(
              new Unplanned("shop/a", "ipNotAllowed", ""),
              new Unplanned("shop/b", "ipNotAllowed", ""),
              new Unplanned("shop/idle", "noServableEndpoint", ""),
              new Unplanned("IPAddressPool lb/x", "invalid", "")),
          "");

  /** The last message of each kind to n2, without its header. */
  final Map<Integer, String> sent = new ConcurrentHashMap<>();

  final WhyRoute why;
  final LoopbackPages pages;
  private final PeerExchange peers = new PeerExchange();

  TroubledCluster(boolean kubernetes) {
    ElectionSnapshot election = election();
    BgpReport bgp = kubernetes ? BgpSamples.many(130) : BgpSamples.full();
    NodeStatus status = status(election.status(), kubernetes).bgp(BgpFields.of(bgp)).build();
    var config = kubernetes ? CONFIG : Configs.extended(Configs.THREE);
    var report = new OwnReport(Instant.ofEpochMilli(1_000), () -> config, () -> bgp);
    var state =
        WhySamples.answerer(
            status(Samples.status(), kubernetes).build(), bgp, kubernetes ? SERVICES : List.of());
    why = new WhyRoute(_ -> state, this::answers);
    var overview = new Overview(N1, _ -> election, _ -> status, report, peers);
    overview.start("n1", this::mirror);

    peers.onNote(new Note.Failover(Samples.FLIGHT));
    Map<String, HttpRoute> routes = new HashMap<>(overview.routes());
    routes.put("/api/why", why);
    pages = new LoopbackPages(true, routes);
  }

  /** Whether the report of n2 and the failover have arrived. */
  boolean isComplete() {
    return peers.reports(List.of(N2)).containsKey(N2) && sent.size() == 3;
  }

  private Map<String, String> answers(String subject) {
    return Map.of("n2", why.answerPeer(subject));
  }

  private void mirror(MemberId to, byte[] payload) {
    sent.put(
        (int) payload[1], new String(payload, 10, payload.length - 10, StandardCharsets.UTF_8));
    peers.accept(to, payload);
  }

  private static ElectionSnapshot election() {
    ElectionSnapshot real = new LargeCluster(3, 5, 3).election();
    SpeakerStatus it = real.status();
    var status =
        new SpeakerStatus(
            "n1",
            it.atNanos(),
            it.state(),
            0,
            it.why(),
            true,
            5,
            true,
            it.permit(),
            it.view(),
            Samples.status().links(),
            it.ips(),
            List.of());
    return new ElectionSnapshot(
        status,
        real.outcome(),
        real.facts(),
        real.expected(),
        List.of(new ElectionSnapshot.Reporter(N1, "n1"), new ElectionSnapshot.Reporter(N2, "n2")),
        List.of(new Grace("n5", true, 0, new TreeMap<>(), Set.of())),
        Map.of(),
        FeatureValues.NONE);
  }

  private static StatusAssembler status(SpeakerStatus core, boolean kubernetes) {
    List<Problem> problems = new ArrayList<>();
    for (int i = 0; i < (kubernetes ? 0 : 9); i++) {
      problems.add(new Problem("peer_silent", "p" + i, "A peer is silent.", "Start it."));
    }
    problems.add(
        new Problem("clock_offset", "", "\"ü\" " + "x".repeat(kubernetes ? 400 : 1), "Run NTP."));
    List<Grace> graces = kubernetes ? List.of() : List.of(Samples.grace("10.0.0.80"));
    var links = new TreeMap<>(Map.of("eth0", new LinkEvidence(Reach.PEER, true, false, List.of())));
    return new StatusAssembler(core.explained(new TreeMap<>(Map.of("eth1", "it is a port of br0"))))
        .process("1.2.3", 0, Instant.EPOCH, "normal")
        .config(
            new NodeStatus.Config(
                "", "", List.of(PrivateText.quoting("line 3: no such setting", "s3cr"))))
        .membership(MembershipReport.of(MEMBERSHIP, List.of(), StallStatus.NONE, 0))
        .problems(problems)
        .diagnosis(
            new Diagnosis(
                links,
                List.of(),
                List.of(),
                graces,
                StallStatus.NONE,
                ConnectionStatus.NONE,
                List.of(),
                List.of(),
                PathStatus.NONE,
                ServiceProbeStatus.NONE,
                List.of(),
                FeatureValues.NONE))
        .warnings(List.of(new Problem("address", "", "It is odd.", "Look.")))
        .applications(kubernetes ? ApplicationStatus.NONE : ApplicationSamples.failing())
        .kubernetes(kubernetes ? KUBERNETES : null)
        .assignment(
            kubernetes ? AssignmentReport.of(AllocatorSamples.troubled(), "n1", CONFIG) : null);
  }

  @Override
  public void close() {
    pages.close();
    peers.close();
  }
}
