package dev.starling.speaker.report.node;

import dev.starling.core.FlightRecord;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.MappedList;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.announce.address.AddressReport;
import dev.starling.speaker.serve.log.FlightStory;
import dev.starling.status.StatusFeatures;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.AssignmentStatus;
import dev.starling.status.node.ConnectionsStatus;
import dev.starling.status.node.ConnectionsStatus.Drain;
import dev.starling.status.node.GroupStatus;
import dev.starling.status.node.KubernetesStatus;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.node.RoutingStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Builds a {@link NodeStatus} from the core's state and from the edges that are added. */
public final class StatusAssembler {

  private final SpeakerStatus core;
  private final List<Problem> warnings = new ArrayList<>();
  private final List<Record> edgeFields = new ArrayList<>();
  private Run process = new Run("", 0, Instant.EPOCH, "");
  private List<Problem> problems = List.of();
  private List<Problem> notes = List.of();
  private Diagnosis diagnosis = Diagnosis.NONE;

  private AddressReport addresses = AddressReport.NONE;
  private ApplicationStatus applications = ApplicationStatus.NONE;
  private NodeStatus.Config config = new NodeStatus.Config("", "", List.of());
  private @Nullable GroupStatus membership;
  private @Nullable RoutingStatus bgp;
  private ConnectionsStatus.@Nullable Reset reset;
  private @Nullable AssignmentStatus assignment;
  private @Nullable KubernetesStatus kubernetes;
  private @Nullable Long staleMillis;

  private record Run(String version, long uptimeMillis, Instant time, String scheduling) {}

  public StatusAssembler(SpeakerStatus core) {
    this.core = core;
  }

  public StatusAssembler process(
      String version, long uptimeMillis, Instant time, String scheduling) {
    process = new Run(version, uptimeMillis, time, scheduling);
    return this;
  }

  /** Sets the age of the core's state; null if it is the present one. */
  public StatusAssembler stale(@Nullable Long ageMillis) {
    staleMillis = ageMillis;
    return this;
  }

  public StatusAssembler addresses(AddressReport addresses) {
    this.addresses = addresses;
    return warnings(addresses.warnings());
  }

  /** Adds the fields that the edge of an optional feature has filled. */
  public StatusAssembler fields(Record ofFeature) {
    edgeFields.add(ofFeature);
    return this;
  }

  public StatusAssembler warnings(List<Problem> more) {
    warnings.addAll(more);
    return this;
  }

  public StatusAssembler problems(List<Problem> problems) {
    this.problems = problems;
    return this;
  }

  public StatusAssembler notes(List<Problem> notes) {
    this.notes = notes;
    return this;
  }

  public StatusAssembler diagnosis(Diagnosis diagnosis) {
    this.diagnosis = diagnosis;
    return this;
  }

  public StatusAssembler applications(ApplicationStatus applications) {
    this.applications = applications;
    return this;
  }

  public StatusAssembler config(NodeStatus.Config config) {
    this.config = config;
    return this;
  }

  public StatusAssembler membership(GroupStatus membership) {
    this.membership = membership;
    return this;
  }

  public StatusAssembler reset(ConnectionsStatus.@Nullable Reset reset) {
    this.reset = reset;
    return this;
  }

  public StatusAssembler bgp(@Nullable RoutingStatus bgp) {
    this.bgp = bgp;
    return this;
  }

  public StatusAssembler assignment(@Nullable AssignmentStatus assignment) {
    this.assignment = assignment;
    return this;
  }

  public StatusAssembler kubernetes(@Nullable KubernetesStatus kubernetes) {
    this.kubernetes = kubernetes;
    return this;
  }

  /** Returns the status. It converts an IP only when it is read, so thousands need no memory. */
  public NodeStatus build() {
    long leaseMillis = core.permit().remainingMillis();
    ServiceProbeStatus probes = diagnosis.probes();
    return new NodeStatus(
        process.version,
        process.uptimeMillis,
        process.time.toString(),
        staleMillis,
        core.node(),
        new NodeStatus.State(core.state().name(), core.stateAgeMillis(), core.why()),
        core.majority(),
        core.expected(),
        core.witnessed(),
        problems,
        List.copyOf(warnings),
        notes,
        new NodeStatus.Permit(core.permit().held(), leaseMillis == -1 ? null : leaseMillis),
        core.view(),
        diagnosis.graces().stream().map(this::restart).toList(),
        diagnosis.failbackDelays().stream().map(this::damping).toList(),
        core.links().stream().map(this::link).toList(),
        new MappedList<>(core.ips(), this::ip),
        diagnosis.primaries(),
        new ConnectionsStatus(
            drains(), reset, diagnosis.connections().coverage(), diagnosis.paths().paths()),
        probes.ports() == 0 && probes.notes().isEmpty()
            ? null
            : new NodeStatus.Probes(
                probes.ports(), probes.passed(), probes.failed(), probes.notes()),
        bgp,
        assignment,
        applications,
        new MappedList<>(core.failovers(), this::failover),
        membership == null ? Json.empty(GroupStatus.class) : membership,
        kubernetes,
        config,
        process.scheduling,
        featureFields());
  }

  private FeatureFields featureFields() {
    FeatureFields all =
        FeatureFields.of(StatusFeatures.ALL, it -> it.nodeFields(core.node(), diagnosis));
    for (Record each : edgeFields) {
      all = all.with(each);
    }
    return all;
  }

  private List<Drain> drains() {
    ConnectionStatus known = diagnosis.connections();
    List<Drain> drains = new ArrayList<>();
    for (var each : known.draining().entrySet()) {
      var own = each.getValue();
      long leftMillis = Math.max(0, own.untilNanos() - core.atNanos()) / 1_000_000;
      var progress = new ConnectionsStatus.Progress(own.service(), own.connections(), leftMillis);
      drains.add(new Drain(each.getKey().text(), core.node(), /* absent= */ false, progress));
    }
    SortedSet<ServiceIp> ips = new TreeSet<>(known.peers().keySet());
    ips.addAll(known.absent().keySet());
    for (ServiceIp ip : ips) {
      List<String> live = known.peers().getOrDefault(ip, List.of());
      live.forEach(
          node ->
              drains.add(new Drain(ip.text(), node, /* absent= */ false, /* progress= */ null)));
      known.absent().getOrDefault(ip, List.of()).stream()
          .filter(node -> !live.contains(node) && !keepsInGrace(node, ip))
          .forEach(
              node ->
                  drains.add(new Drain(ip.text(), node, /* absent= */ true, /* progress= */ null)));
    }
    return drains;
  }

  private boolean keepsInGrace(String node, ServiceIp ip) {
    return diagnosis.graces().stream()
        .anyMatch(it -> it.node().equals(node) && it.proxies().containsKey(ip));
  }

  private NodeStatus.Restart restart(Grace grace) {
    return new NodeStatus.Restart(
        grace.node(),
        grace.planned(),
        grace.leftMillis(core.atNanos()),
        grace.proxies().size(),
        grace.answered().size(),
        grace);
  }

  private NodeStatus.Damping damping(FailbackDelay delay) {
    return new NodeStatus.Damping(
        delay.node(),
        delay.service(),
        delay.failures(),
        delay.delayMillis(),
        delay.leftMillis(core.atNanos()));
  }

  private NodeStatus.Link link(SpeakerStatus.LinkStatus link) {
    LinkEvidence check = diagnosis.links().get(link.name());
    return new NodeStatus.Link(
        link.name(),
        link.present(),
        link.up(),
        link.carrier(),
        link.usable(),
        link.mac(),
        link.index(),
        link.witness(),
        link.obstacle(),
        check == null ? null : check.shown(),
        check != null && check.dead());
  }

  private NodeStatus.Ip ip(SpeakerStatus.IpStatus ip) {
    String mode = addresses.modes().getOrDefault(ip.service(), "");
    return new NodeStatus.Ip(
        ip.ip(),
        ip.service(),
        ip.policy(),
        ip.owner(),
        ip.owned(),
        ip.answering(),
        ip.silence() == null ? null : ip.silence().name(),
        ip.candidates(),
        ip.excluded(),
        ip.links(),
        ip.sinceMillis(),
        mode,
        mode.isEmpty() ? null : addresses.links().getOrDefault(ip.ip(), List.of()));
  }

  private NodeStatus.Failover failover(FlightRecord flight) {
    FlightStory story = FlightStory.of(flight);
    OptionalDouble total = story.totalMillis();
    return new NodeStatus.Failover(
        flight.cause().name(),
        flight.from(),
        flight.to(),
        flight.epoch(),
        flight.ips(),
        flight.ipCount(),
        story.phases().isEmpty() ? null : Math.round((core.atNanos() - story.startNanos()) / 1e6),
        total.isEmpty() ? null : total.getAsDouble(),
        story.phases().stream().map(it -> new NodeStatus.Phase(it.key(), it.millis())).toList());
  }
}
