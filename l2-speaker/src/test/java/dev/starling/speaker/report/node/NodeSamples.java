package dev.starling.speaker.report.node;

import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.health.PrivateText;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.linkcheck.Reach;
import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.kube.deadnode.marks.rules.Guard;
import dev.starling.kube.deadnode.marks.rules.MarkerStatus;
import dev.starling.kube.deadnode.marks.rules.WriteResult;
import dev.starling.kube.plan.Unplanned;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.KubeStatus;
import dev.starling.kube.write.rules.WriterStatus;
import dev.starling.membership.DropReason;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.Stall;
import dev.starling.settings.Configs;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.announce.bgp.observe.BgpSamples;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.apps.hooks.ApplicationSamples;
import dev.starling.speaker.report.assignment.AllocatorSamples;
import dev.starling.speaker.report.assignment.AssignmentReport;
import dev.starling.speaker.serve.metrics.EdgeCounters;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.speaker.source.KubernetesReport;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.ConnectionsStatus;
import dev.starling.status.node.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the edges of a speaker know, with something of everything. */
public final class NodeSamples {

  private static final MarkerStatus MARKING =
      new MarkerStatus(
          Map.of(WriteResult.MARKED, 6L),
          Map.of(Guard.HOST_ANSWERS, 2L),
          1,
          Map.of("n2", 2, "n3", 3),
          Set.of("n3"),
          List.of(),
          List.of(),
          List.of(),
          "");

  private static final MembershipStatus MEMBERSHIP =
      new MembershipStatus(
          "lab",
          "",
          true,
          List.of(
              new MembershipStatus.Key("0a1b2c3d", true, true, 1_000, List.of("n3")),
              new MembershipStatus.Key("55443322", false, true, 5_000, List.of()),
              new MembershipStatus.Key("99887766", false, false, 60_000, List.of())),
          List.of(
              new MembershipStatus.PeerState("n2", true, 9, false, "", -1),
              new MembershipStatus.PeerState("n3", true, 9, true, "99887766", 12)),
          new MembershipStatus.Counts(1, 2, 3, 4, 5, 6, 7, 8),
          new TreeMap<>(Map.of(DropReason.BAD_TAG, 7L)));
  private static final List<String> OUTDATED = List.of("n3");
  private static final Diagnosis DIAGNOSIS =
      new Diagnosis(
          new TreeMap<>(Map.of("eth0", new LinkEvidence(Reach.NONE, true, false, List.of()))),
          List.of(),
          List.of(),
          List.of(Samples.grace("10.0.0.80")),
          new StallStatus(
              3_000_000_000L,
              "",
              List.of(
                  new StallStatus.Entry("n2", Stall.Phase.RESUMED, -12_400_000_000L, 640_000_000))),
          connections(),
          List.of(
              new FailbackDelay("n1", "web", 2, Instants.NEVER),
              new FailbackDelay("n3", "", 3, 7_000_000_000L)),
          List.of(),
          new PathStatus(
              List.of(
                  new PathStatus.Path("n2", "eth0", "ipv4", PathStatus.PASSED, ""),
                  new PathStatus.Path("n3", "eth0", "ipv4", PathStatus.UNTESTED, "it is old")),
              List.of(),
              null),
          ServiceProbeStatus.NONE,
          List.of(),
          FeatureValues.NONE);
  private static final List<Problem> PROBLEMS =
      List.of(new Problem("peer_silent", "n2", "n2 is silent.", "Start it."));
  private static final AddressReport ADDRESSES =
      new AddressReport(
          Map.of("web", "owner", "mail", "healthy"),
          Map.of("10.0.0.80", List.of("lo")),
          List.of(new Problem("address_missing", "", "No link has it.", "Add it.")));
  private static final KubeStatus KUBE =
      new KubeStatus(
          true,
          3,
          List.of(
              new KindStatus(
                  "services", KindStatus.State.WATCHING, 500, 11, 9, 1_000, 1, 2, null, false),
              new KindStatus(
                  "bgpadvertisements",
                  KindStatus.State.LOST,
                  4,
                  0,
                  0,
                  2_500,
                  5,
                  6,
                  "timeout",
                  false)),
          new TreeMap<>(Map.of("watch", 7L, "list", 6L)));

  @SuppressWarnings("NullAway") // It misses the annotation of the last parameter.
  private static final WriterStatus WRITES =
      new WriterStatus(
          new TreeMap<>(Map.of("event/written", 4L)),
          new TreeMap<>(Map.of("full", 1L)),
          2,
          true,
          "refused",
          null);

  private static final List<Unplanned> UNPLANNED =
      List.of(
          new Unplanned("app/a", "ipNotAllowed", "192.0.2.7"),
          new Unplanned("app/b", "ipNotAllowed", ""));
  private static final String SETTINGS =
      """
      bind: 192.0.2.1
      keyFile: key
      kubernetes:
        {namespace: lb, podSelector: app=starling, assign: true, pools: {name: lan, addresses: 198.51.100.240/24}}
      """;
  private static final List<Subnet> SUBNETS = List.of(new Subnet(ServiceIp.of("192.0.2.0"), 24));

  private NodeSamples() {}

  /** Returns a speaker on a host, with checks, addresses, BGP, a restart and a stall. */
  public static NodeStatus host() {
    return common("realtime refused: why", List.of("starling.yaml:1:1: bad"))
        .membership(MembershipReport.of(MEMBERSHIP, OUTDATED, DIAGNOSIS.stalls(), 0))
        .problems(PROBLEMS)
        .diagnosis(DIAGNOSIS)
        .addresses(ADDRESSES)
        .reset(new ConnectionsStatus.Reset(3, 5, 1, 7, 2))
        .applications(ApplicationSamples.failing())
        .bgp(BgpFields.of(BgpSamples.full()))
        .build();
  }

  /** Returns a speaker on Kubernetes whose allocator leads. */
  public static NodeStatus pod() {
    return common("normal", List.of())
        .membership(MembershipReport.of(MEMBERSHIP, OUTDATED, StallStatus.NONE, 0))
        .kubernetes(KubernetesReport.of(KUBE, WRITES, UNPLANNED, ""))
        .assignment(assignment(AllocatorSamples.troubled()))
        .warnings(AssignmentReport.warnings(Configs.extended(SETTINGS), SUBNETS, List.of()))
        .build();
  }

  public static AssignmentStatus assignment(AllocatorStatus allocator) {
    return Objects.requireNonNull(AssignmentReport.of(allocator, "n1", Configs.extended(SETTINGS)));
  }

  public static EdgeCounters counters(@Nullable MarkerStatus deadNodes) {
    return countersOf(deadNodes == null ? FeatureValues.NONE : FeatureValues.NONE.with(deadNodes));
  }

  public static EdgeCounters countersOf(FeatureValues features) {
    return new EdgeCounters(
        List.of(new EdgeCounters.Count("eth0", "arp", 5)),
        List.of(new EdgeCounters.Count("eth0", "not_ours", 100)),
        12,
        Map.of("Note", 3L),
        4,
        1_500_000,
        6,
        Map.of(),
        features);
  }

  /** Returns the metrics of {@link #host}, after one note of each kind. */
  public static String hostMetrics() {
    var metrics =
        new SpeakerMetrics(NodeSamples::host, () -> counters(null), SpeakerFeatures.metrics());
    Samples.NOTES.forEach(metrics::note);
    return metrics.scrape();
  }

  public static String podMetrics() {
    return new SpeakerMetrics(NodeSamples::pod, () -> counters(MARKING), SpeakerFeatures.metrics())
        .scrape();
  }

  /** n2 keeps 10.0.0.80 within its restart grace, which is no drain. */
  private static ConnectionStatus connections() {
    ServiceIp web = ServiceIp.of("10.0.0.80");
    ServiceIp mail = ServiceIp.of("10.0.0.81");
    long untilNanos = Samples.status().atNanos() + 90_000_000_000L;
    return new ConnectionStatus(
        new TreeMap<>(Map.of(mail, new ConnectionStatus.Drain("mail", 12, 0, untilNanos))),
        Map.of(web, List.of("n3")),
        Map.of(web, List.of("n2", "n3"), mail, List.of("n2")),
        new ConnectionStatus.Coverage(1, 4));
  }

  private static StatusAssembler common(String scheduling, List<String> faults) {
    return new StatusAssembler(Samples.status())
        .process("0.1.0", 2_100, Instant.EPOCH, scheduling)
        .config(
            new NodeStatus.Config(
                "starling.yaml",
                "2026-11-30T03:15:25Z",
                faults.stream().map(PrivateText::plain).toList()));
  }
}
