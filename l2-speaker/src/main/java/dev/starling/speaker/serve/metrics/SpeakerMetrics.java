package dev.starling.speaker.serve.metrics;

import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.Silence;
import dev.starling.core.SpeakerState;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.NodeStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the core's notes, and reads all other numbers from their sources at each scrape. Safe for
 * any thread: {@link #note} is the loop's, scrapes come on the HTTP server's.
 */
public final class SpeakerMetrics {
  /** The kinds that a busy queue drops. Prometheus sees no increase in a series that is new. */
  private static final List<String> DROPPABLE =
      List.of("ForeignClaim", "OutsiderHeard", "Question", "WitnessHeard");

  private final Supplier<NodeStatus> statusSource;
  private final Supplier<EdgeCounters> edgeSource;
  private final List<FeatureMetrics> features;
  private final EventCounters counters = new EventCounters();
  private final LinkHistory links = new LinkHistory();
  private final FlightQueue flights = new FlightQueue();
  private final long startMillis = System.currentTimeMillis();
  private @Nullable Exposition exposition;

  /** Reads the status and the counters at each scrape. */
  public SpeakerMetrics(
      Supplier<NodeStatus> status, Supplier<EdgeCounters> edges, List<FeatureMetrics> features) {
    this.features = features;
    statusSource = status;
    edgeSource = edges;
    for (SpeakerState state : SpeakerState.values()) {
      counters.add(Metrics.STATE_CHANGES, 0, word(state));
    }
    for (FlightRecord.Cause cause : FlightRecord.Cause.values()) {
      counters.add(Metrics.CLAIMS, 0, word(cause));
    }
    counters.add(Metrics.VIEWS, 0, "change");
    counters.add(Metrics.VIEWS, 0, "merge");
    counters.add(Metrics.CONFIG_RELOADS, 0, "applied");
    counters.add(Metrics.CONFIG_RELOADS, 0, "refused");
    counters.add(Metrics.SUSPICIONS, 0);
    counters.add(Metrics.RELEASES, 0);
    counters.add(Metrics.PERMIT_LOST, 0);
    counters.add(Metrics.BAD_MESSAGES, 0);
    counters.add(DampingMetrics.IMPOSED, 0);
  }

  /** Counts a note. */
  public void note(Note note) {
    switch (note) {
      case Note.OfFeature _ -> {}
      case Note.StateChanged changed -> counters.add(Metrics.STATE_CHANGES, 1, word(changed.to()));
      case Note.ViewInstalled view ->
          counters.add(Metrics.VIEWS, 1, view.merge() ? "merge" : "change");
      case Note.Suspected suspected -> counters.add(Metrics.SUSPICIONS, 1);
      case Note.Claimed claimed -> counters.add(Metrics.CLAIMS, 1, word(claimed.cause()));
      case Note.Released released -> counters.add(Metrics.RELEASES, 1);
      case Note.Failover(FlightRecord flight) -> {
        // A first announcement replaces no owner.
        if (!flight.from().isEmpty()) {
          flights.add(flight);
        }
      }
      case Note.LeaseChanged changed -> counters.add(Metrics.PERMIT_LOST, changed.held() ? 0 : 1);
      case Note.LinkChanged changed -> links.changed(changed.link(), changed.usable());
      case Note.ConflictHeard conflict -> links.conflict(conflict.link());
      case Note.ConfigurationApplied applied -> counters.add(Metrics.CONFIG_RELOADS, 1, "applied");
      case Note.BadMessage bad -> counters.add(Metrics.BAD_MESSAGES, 1);
      case Note.UnknownMember unknown -> {}
      case Note.TakenOver taken -> {}
      case Note.GivenBack _ -> {}
      case Note.AnsweredElsewhere answered -> {}
      case Note.DrainFinished finished -> {}
      case Note.ConnectionDrainBegan _ -> ConnectionMetrics.began(counters);
      case Note.ConnectionDrainEnded ended -> ConnectionMetrics.count(ended, counters);
      case Note.GraceEnded ended -> counters.add(RestartMetrics.ENDED, 1, word(ended.reason()));
      case Note.StallEnded ended -> StallMetrics.count(ended, counters);
      case Note.DampingBegan _ -> counters.add(DampingMetrics.IMPOSED, 1);
      case Note.FailedInPlace _, Note.Vacancy _ -> {}
      case Note.GraceBegan _,
          Note.StallBegan _,
          Note.DampingEnded _,
          Note.PauseEnded _,
          Note.RoleChanged _ -> {}
    }
  }

  /** Counts a configuration that was refused. */
  public void configRefused() {
    counters.add(Metrics.CONFIG_RELOADS, 1, "refused");
  }

  /** All metrics, in Prometheus' text format 0.0.4. */
  public synchronized String scrape() {
    // Read before the status, so that a link that appears in between is not taken for gone.
    Set<String> gone = links.names();
    NodeStatus status = statusSource.get();
    EdgeCounters edges = edgeSource.get();
    status.links().forEach(link -> gone.remove(link.name()));
    links.forget(gone);
    Sample sample = new Sample();
    counters.copyTo(sample);
    speaker(sample, status);
    NeededLinks needed = new NeededLinks(status.links(), edges.subnets());
    Set<String> owned = sampleIps(sample, status, needed);
    var readings = new FeatureMetrics.Readings(status, owned, edges.features());
    features.forEach(feature -> feature.sample(readings, sample));
    links(sample, status, needed);
    edges(sample, edges);
    RestartMetrics.sample(status.restarts(), sample);
    DampingMetrics.sample(status, sample);
    ConnectionMetrics.sample(status.connections(), sample);
    BgpMetrics.sample(status.bgp(), sample);
    AssignMetrics.sample(status.assignment(), sample);
    applications(sample, status.applications());
    status
        .downByAnnouncedService()
        .forEach((service, down) -> sample.set(Metrics.SERVICE_DOWN, down ? 1 : 0, service));
    status.problems().forEach(each -> sample.set(Metrics.PROBLEMS, 1, each.cause(), each.peer()));
    sample.setAll(Metrics.DATAGRAMS_DROPPED, status.membership().drops());
    sample.setAll(Metrics.KEY_HOLDERS, status.membership().keyHolders());
    sample.set(Metrics.STRAINED, status.membership().strained() ? 1 : 0);
    sample.set(Metrics.CONFIG_REFUSED, status.config().good() ? 0 : 1);
    if (status.kubernetes() != null) {
      kubernetes(sample, KubernetesNumbers.of(status.kubernetes()));
    }
    if (exposition == null) {
      exposition = new Exposition(Metrics.all(features));
    }
    flights.drain().forEach(exposition::record);
    return exposition.text(sample);
  }

  private void kubernetes(Sample sample, KubernetesNumbers cluster) {
    cluster
        .connected()
        .forEach((kind, is) -> sample.set(Metrics.KUBERNETES_WATCHING, is ? 1 : 0, kind));
    sample.setAll(Metrics.KUBERNETES_OBJECTS, cluster.objects());
    sample.setAll(Metrics.KUBERNETES_LEFT_OUT, cluster.leftOut());
    sample.setAll(Metrics.KUBERNETES_REQUESTS, cluster.requests());
    sample.set(Metrics.KUBERNETES_SNAPSHOTS, cluster.snapshots());
    cluster
        .writes()
        .forEach(
            (key, count) -> {
              int slash = key.indexOf('/');
              sample.set(
                  Metrics.KUBERNETES_WRITES,
                  count,
                  key.substring(0, Math.max(slash, 0)),
                  key.substring(slash + 1));
            });
    sample.setAll(Metrics.NOT_ANNOUNCED, cluster.notAnnounced());
  }

  private void speaker(Sample sample, NodeStatus status) {
    for (SpeakerState state : SpeakerState.values()) {
      sample.set(Metrics.STATE, status.state().is(state) ? 1 : 0, word(state));
    }
    sample.set(Metrics.START_TIME, startMillis / 1e3);
    sample.set(Metrics.PERMIT_HELD, status.permit().held() ? 1 : 0);
    sample.set(Metrics.VIEW_MEMBERS, status.members().size());
    sample.set(Metrics.EXPECTED, status.expected());
  }

  private void links(Sample sample, NodeStatus status, NeededLinks needed) {
    for (NodeStatus.Link link : status.links()) {
      String name = link.name();
      LinkHistory.Entry history = links.recordScrape(name, link.usable());
      sample.set(Metrics.LINK_USABLE, link.usable() ? 1 : 0, name);
      sample.set(Metrics.LINK_NEEDED, history.wasUsable() || needed.contains(name) ? 1 : 0, name);
      sample.set(Metrics.LINK_CHANGES, history.changes(), name);
      sample.set(Metrics.CONFLICTS, history.conflicts(), name);
    }
  }

  /** Sets the series of the IPs, and returns those that this node owns. */
  private Set<String> sampleIps(Sample sample, NodeStatus status, NeededLinks needed) {
    Set<String> owned = new HashSet<>();
    Map<String, Long> unowned = new HashMap<>();
    // Once only: each IP is ranked when it is read.
    for (NodeStatus.Ip ip : status.ips()) {
      needed.add(ip);
      if (ip.owned()) {
        owned.add(ip.ip());
        sample.set(Metrics.IP_OWNED, 1, ip.service(), ip.ip());
      }
      // An owner may be silent, too: somebody else on its link answers for the IP.
      if (ip.owner() == null && ip.silence() != null) {
        unowned.merge(ip.silence(), 1L, Long::sum);
      }
    }
    sample.set(Metrics.OWNED_IPS, owned.size());
    sample.set(Metrics.SERVICE_IPS, status.ips().size());
    for (Silence silence : Silence.values()) {
      sample.set(Metrics.UNOWNED_IPS, unowned.getOrDefault(silence.name(), 0L), word(silence));
    }
    return owned;
  }

  private static void applications(Sample sample, ApplicationStatus status) {
    for (ApplicationStatus.Check check : status.checks()) {
      String service = check.service();
      sample.set(Metrics.CHECK_PASSING, check.good() ? 1 : 0, service, check.name());
      sample.set(Metrics.CHECK_RUNS, check.passes(), service, check.name(), "passed");
      sample.set(Metrics.CHECK_RUNS, check.failures(), service, check.name(), "failed");
      sample.set(Metrics.CHECK_DURATION, check.tookNanos() / 1e9, service, check.name());
    }
    status
        .roles()
        .forEach(
            (service, role) ->
                sample.set(
                    Metrics.SERVICE_PRIMARY,
                    role.equals(ApplicationStatus.PRIMARY) ? 1 : 0,
                    service));
    for (ApplicationStatus.Command hook : status.commands()) {
      String service = hook.service();
      sample.set(Metrics.COMMAND_FAILED, hook.failed() ? 1 : 0, service, hook.command());
      sample.set(Metrics.COMMAND_RUNS, hook.successes(), service, hook.command(), "succeeded");
      sample.set(Metrics.COMMAND_RUNS, hook.failures(), service, hook.command(), "failed");
      if (hook.command().equals(ApplicationStatus.WEBHOOK)) {
        sample.set(
            Metrics.WEBHOOK_DROPPED, Objects.requireNonNullElse(hook.dropped(), 0L), service);
      }
    }
  }

  private void edges(Sample sample, EdgeCounters edges) {
    for (EdgeCounters.Count count : edges.answered()) {
      sample.set(Metrics.FRAMES_ANSWERED, count.value(), count.link(), count.label());
    }
    for (EdgeCounters.Count count : edges.dropped()) {
      sample.set(Metrics.FRAMES_DROPPED, count.value(), count.link(), count.label());
    }
    sample.set(Metrics.ANNOUNCEMENTS, edges.announcements());
    DROPPABLE.forEach(kind -> sample.set(Metrics.LOST, 0, kind));
    sample.setAll(Metrics.LOST, edges.lost());
    sample.set(Metrics.ADDRESS_ERRORS, edges.addressErrors());
    sample.set(Metrics.QUEUE_DEPTH, edges.queueDepth());
    sample.set(Metrics.LOOP_LAG, edges.loopLagNanos() / 1e9);
  }

  /** Returns a constant as the value of a label. */
  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
