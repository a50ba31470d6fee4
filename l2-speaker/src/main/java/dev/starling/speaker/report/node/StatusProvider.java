package dev.starling.speaker.report.node;

import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.responder.AnswerKind;
import dev.starling.arpndp.responder.Counters;
import dev.starling.arpndp.responder.DropReason;
import dev.starling.election.Subnet;
import dev.starling.membership.Membership;
import dev.starling.speaker.announce.link.Port;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.http.ConfigStatus;
import dev.starling.speaker.http.Health;
import dev.starling.speaker.http.HttpSources;
import dev.starling.speaker.http.StatusReport;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.loop.NotificationDispatcher;
import dev.starling.speaker.metrics.KubernetesNumbers;
import dev.starling.speaker.metrics.MetricSources;
import dev.starling.speaker.metrics.SpeakerMetrics;
import dev.starling.speaker.source.KubernetesReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/** Provides health, readiness, status and metric values of the running speaker. */
public final class StatusProvider {
  /** How long a request for the state may wait for the loop. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  private static final long STUCK_NANOS = 1_000_000_000L;
  private static final long WATCHER_STUCK_NANOS = 3_000_000_000L;

  /** New IPs wait for the link thread. Opening 64 captures on a starved node takes many seconds. */
  private static final long LINKS_STUCK_NANOS = 30_000_000_000L;

  private final Parts parts;
  private final String version;
  private final Instant executed;
  private final LongSupplier clock;

  /** What is looked at. */
  public record Parts(
      Loop loop,
      EventQueue queue,
      PortTable ports,
      LongSupplier lastWatchNanos,
      LongSupplier lastLinkTickNanos,
      Membership membership,
      Supplier<ConfigStatus> config,
      NotificationDispatcher notifications,
      Supplier<String> scheduling,
      Supplier<List<String>> overruns,
      Supplier<@Nullable KubernetesReport> kubernetes,
      Supplier<String> pendingRoutes) {}

  public StatusProvider(Parts parts, String version, Instant executed, LongSupplier clock) {
    this.parts = parts;
    this.version = version;
    this.executed = executed;
    this.clock = clock;
  }

  /** For the HTTP endpoint. */
  public HttpSources http(SpeakerMetrics metrics) {
    return new HttpSources(this::health, this::readiness, this::report, metrics::scrape);
  }

  /** For the metrics. */
  public MetricSources numbers() {
    return new MetricSources(
        this::status,
        this::answered,
        this::dropped,
        () -> parts.ports.all().stream().mapToLong(Port::announced).sum(),
        () -> parts.membership.status().strained(),
        () -> MembershipReport.drops(parts.membership.status()),
        () -> MembershipReport.keyHolders(parts.membership.status()),
        () -> !parts.config.get().faults().isEmpty(),
        this::lost,
        parts.queue::depth,
        parts.loop::lagNanos,
        this::kubernetesNumbers);
  }

  /** Returns the subnets in which the node has an address, by link. */
  @Internal
  public Map<String, List<Subnet>> subnets() {
    Map<String, List<Subnet>> subnets = new TreeMap<>();
    parts.ports.all().forEach(port -> subnets.put(port.name(), port.state().subnets()));
    return subnets;
  }

  private SortedMap<String, Long> lost() {
    SortedMap<String, Long> lost = new TreeMap<>(parts.queue.lost());
    lost.put("Note", parts.notifications.lost());
    return lost;
  }

  private @Nullable KubernetesNumbers kubernetesNumbers() {
    KubernetesReport report = parts.kubernetes.get();
    return report == null ? null : report.numbers();
  }

  private SortedMap<String, Object> kubernetesFields() {
    KubernetesReport report = parts.kubernetes.get();
    return report == null ? Collections.emptySortedMap() : report.fields();
  }

  private SpeakerStatus status() {
    SortedMap<String, String> obstacles = new TreeMap<>();
    parts.ports.all().forEach(port -> obstacles.put(port.name(), port.obstacle()));
    return parts.loop.status(PATIENCE).explained(obstacles);
  }

  private StatusReport report() {
    return new StatusReport(
        version,
        NoteReporter.millisSince(executed),
        Instant.now(),
        status(),
        MembershipReport.fields(
            parts.membership.status(),
            parts.membership.hostProbe(),
            parts.loop.capabilities(),
            parts.loop.diagnosis().stalls(),
            clock.getAsLong()),
        kubernetesFields(),
        parts.config.get(),
        parts.scheduling.get());
  }

  /** Whether the threads make progress, any link is captured, and no wait is past its deadline. */
  Health health() {
    long now = clock.getAsLong();
    List<String> reasons = new ArrayList<>();
    if (now - parts.loop.turnNanos() > STUCK_NANOS) {
      reasons.add("the loop has not moved for " + millis(now - parts.loop.turnNanos()) + " ms");
    }
    if (now - parts.lastWatchNanos.getAsLong() > WATCHER_STUCK_NANOS) {
      reasons.add("the interfaces are not watched");
    }
    long linksIdleNanos = now - parts.lastLinkTickNanos.getAsLong();
    if (linksIdleNanos > LINKS_STUCK_NANOS) {
      reasons.add("the link thread has been stuck for " + millis(linksIdleNanos) + " ms");
    }
    for (Port port : parts.ports.all()) {
      Link link = port.link();
      long busySince = link == null ? 0 : link.busySinceNanos();
      if (busySince != 0 && now - busySince > STUCK_NANOS) {
        reasons.add(port.name() + ": the capture is stuck with one frame");
      }
    }
    reasons.addAll(refusals());
    reasons.addAll(parts.overruns.get());
    return Health.of(reasons);
  }

  /* One of several that cannot be captured is a link less: to restart the speaker is no help. */
  private List<String> refusals() {
    List<String> refusals = new ArrayList<>();
    for (Port port : parts.ports.all()) {
      if (port.info().canBeOpened()) {
        if (port.refusal().isEmpty()) {
          return List.of();
        }
        refusals.add(port.name() + " is not captured: " + port.refusal());
      }
    }
    return refusals;
  }

  /** Whether the speaker has settled, and the routers have had their time to learn its routes. */
  Health readiness() {
    if (parts.loop.isSettled()) {
      String pending = parts.pendingRoutes.get();
      return pending.isEmpty() ? Health.good() : Health.of(List.of(pending));
    }
    KubernetesReport report = parts.kubernetes.get();
    String cluster = report == null ? "" : report.problem();
    String problem = cluster.isEmpty() ? parts.membership.status().problem() : cluster;
    return Health.of(List.of(problem.isEmpty() ? "not settled yet" : problem));
  }

  private List<MetricSources.Count> answered() {
    List<MetricSources.Count> counts = new ArrayList<>();
    for (Port port : parts.ports.all()) {
      Counters counters = port.responder().counters();
      ToLongFunction<AnswerKind> of = counters::answered;
      long arp = of.applyAsLong(AnswerKind.ARP_REQUEST) + of.applyAsLong(AnswerKind.ARP_PROBE);
      long ndp =
          of.applyAsLong(AnswerKind.SOLICITATION)
              + of.applyAsLong(AnswerKind.DUPLICATE_ADDRESS_PROBE);
      counts.add(new MetricSources.Count(port.name(), "arp", arp));
      counts.add(new MetricSources.Count(port.name(), "ndp", ndp));
    }
    return counts;
  }

  private List<MetricSources.Count> dropped() {
    List<MetricSources.Count> counts = new ArrayList<>();
    for (Port port : parts.ports.all()) {
      Counters counters = port.responder().counters();
      for (DropReason reason : DropReason.values()) {
        String label = reason.name().toLowerCase(Locale.ROOT);
        counts.add(new MetricSources.Count(port.name(), label, counters.dropped(reason)));
      }
      counts.add(new MetricSources.Count(port.name(), "capture_full", port.kernelDrops()));
    }
    return counts;
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
