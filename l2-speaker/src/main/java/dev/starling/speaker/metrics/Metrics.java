package dev.starling.speaker.metrics;

import static dev.starling.speaker.metrics.Metric.counter;
import static dev.starling.speaker.metrics.Metric.gauge;

import java.util.List;
import java.util.stream.Stream;

/** The table of metrics: names, labels and {@code docs/reference/metrics.md} all come from here. */
public final class Metrics {
  static final Metric STATE =
      gauge("starling_state", "1 for the state that the speaker is in, 0 for the others.", "state");
  static final Metric START_TIME =
      gauge("starling_start_time_seconds", "When the speaker started, in Unix time.");
  static final Metric STATE_CHANGES =
      counter("starling_state_changes_total", "Times entered.", "state");
  static final Metric PERMIT_HELD =
      gauge("starling_permit_held", "1 while the speaker may answer.");
  static final Metric PERMIT_LOST =
      counter("starling_permit_lost_total", "Times the permit was lost.");
  static final Metric VIEW_MEMBERS =
      gauge("starling_view_members", "Members of the view in force.");
  static final Metric EXPECTED =
      gauge("starling_expected_speakers", "Speakers that ought to exist.");
  static final Metric VIEWS =
      counter("starling_views_total", "Views installed, by change or merge.", "kind");
  static final Metric SUSPICIONS = counter("starling_suspicions_total", "Members suspected.");
  static final Metric OWNED_IPS = gauge("starling_owned_ips", "Service IPs owned by this speaker.");
  static final Metric IP_OWNED =
      gauge(
          "starling_ip_owned",
          "1 for each IP that this speaker owns; 4096 IPs at most.",
          "service",
          "ip");
  static final Metric SERVICE_IPS = gauge("starling_service_ips", "Service IPs configured.");
  static final Metric UNOWNED_IPS =
      gauge(
          "starling_unowned_ips",
          "Service IPs without an owner in this view, by reason.",
          "reason");
  static final Metric CLAIMS = counter("starling_claims_total", "IPs claimed, by cause.", "cause");
  static final Metric RELEASES = counter("starling_releases_total", "IPs released.");
  static final Metric FAILOVER =
      new Metric(
          "starling_failover_duration_seconds",
          Metric.Type.HISTOGRAM,
          List.of("cause"),
          "From the last that was heard of the old owner to our first frame.");

  static final Metric FAILOVER_MAX =
      gauge("starling_failover_duration_seconds_max", "The longest of the last minutes.", "cause");
  static final Metric FAILOVER_PHASE =
      new Metric(
          "starling_failover_phase_seconds",
          Metric.Type.HISTOGRAM,
          List.of("phase"),
          "From the same beginning to each phase.");

  static final Metric FAILOVER_PHASE_MAX =
      gauge("starling_failover_phase_seconds_max", "The longest of the last minutes.", "phase");
  static final Metric LINK_USABLE =
      gauge("starling_link_usable", "1 while the link is usable.", "link");
  static final Metric LINK_NEEDED =
      gauge(
          "starling_link_needed",
          "1 if a service needs the link on this node, or the link has been usable; 0 for a spare.",
          "link");
  static final Metric LINK_CHANGES =
      counter("starling_link_changes_total", "Changes of a link.", "link");
  static final Metric FRAMES_ANSWERED =
      counter(
          "starling_frames_answered_total",
          "ARP requests and neighbour solicitations answered.",
          "link",
          "family");
  static final Metric FRAMES_DROPPED =
      counter(
          "starling_frames_dropped_total",
          "Frames seen and not answered, by reason.",
          "link",
          "reason");
  static final Metric ANNOUNCEMENTS =
      counter(
          "starling_announcements_total",
          "Gratuitous ARP frames and unsolicited neighbour advertisements sent.");
  static final Metric CONFLICTS =
      counter(
          "starling_conflicts_total",
          "Claims of owned IPs by other hosts; at most one in ten seconds for each IP.",
          "link");
  static final Metric DATAGRAMS_DROPPED =
      counter(
          "starling_datagrams_dropped_total",
          "Datagrams of other speakers, or of strangers, refused.",
          "reason");
  static final Metric BAD_MESSAGES =
      counter("starling_bad_messages_total", "Messages of other speakers that could not be read.");
  static final Metric ADDRESS_ERRORS =
      counter(
          "starling_address_errors_total",
          "Failed attempts to read or change the addresses on `lo` and the ARP sysctls.");
  static final Metric KEY_HOLDERS =
      gauge(
          "starling_key_holders",
          "This speaker, plus the other members whose newest key is this one.",
          "key_id");
  static final Metric PROBLEMS =
      gauge(
          "starling_problems",
          "1 while the speaker diagnoses the problem; `starling status` gives the remedy.",
          "cause",
          "peer");
  static final Metric STRAINED =
      gauge(
          "starling_strained",
          "1 while this speaker is short of CPU, so that its timers are often late.");
  static final Metric CONFIG_RELOADS =
      counter("starling_config_reload_total", "Configurations applied or refused.", "result");
  static final Metric CONFIG_REFUSED =
      gauge(
          "starling_config_refused",
          "1 while the settings files differ from what is in force, because they were refused.");
  static final Metric KUBERNETES_WATCHING =
      gauge(
          "starling_kubernetes_watching",
          "1 while the watch of this kind works. The `starling_kubernetes` metrics need Kubernetes.",
          "kind");
  static final Metric KUBERNETES_OBJECTS =
      gauge("starling_kubernetes_objects", "Objects of the cluster that are known.", "kind");
  static final Metric KUBERNETES_LEFT_OUT =
      gauge(
          "starling_kubernetes_left_out",
          "Objects that are left out, since they find no room or have too many labels; 2000 at most.",
          "kind");
  static final Metric KUBERNETES_REQUESTS =
      counter(
          "starling_kubernetes_requests_total",
          "Requests to the API server. The verb `ping` is the check of the connection.",
          "verb");
  static final Metric KUBERNETES_SNAPSHOTS =
      counter(
          "starling_kubernetes_snapshots_total", "Changes of the cluster that led to a new plan.");
  static final Metric KUBERNETES_WRITES =
      counter(
          "starling_kubernetes_writes_total",
          "Attempts to write to the API server: status, event or key, and how it went; writer and"
              + " ended once a fault of the program has ended them.",
          "kind",
          "result");
  static final Metric NOT_ANNOUNCED =
      gauge(
          "starling_kubernetes_not_announced",
          "Services and parts of objects that are not announced as the cluster asks, by reason.",
          "reason");
  static final Metric CHECK_PASSING =
      gauge(
          "starling_check_passing",
          "1 while a health check passes, or waits for a claim or a start-up; 0 while it fails"
              + " or has no result.",
          "service",
          "check");
  static final Metric CHECK_RUNS =
      counter(
          "starling_check_runs_total",
          "Runs of a health check: passed or failed.",
          "service",
          "check",
          "result");
  static final Metric CHECK_DURATION =
      gauge(
          "starling_check_duration_seconds",
          "How long the last run of a health check took.",
          "service",
          "check");
  static final Metric COMMAND_FAILED =
      gauge(
          "starling_command_failed",
          "1 if the last run of onClaim or onRelease failed.",
          "service",
          "command");
  static final Metric COMMAND_RUNS =
      counter(
          "starling_command_runs_total",
          "Runs of onClaim or onRelease: succeeded or failed.",
          "service",
          "command",
          "result");
  static final Metric LOST =
      counter(
          "starling_lost_total",
          "Events, questions and notes dropped since a queue was full, by kind.",
          "kind");
  static final Metric QUEUE_DEPTH = gauge("starling_queue_depth", "Events that wait for the loop.");
  static final Metric LOOP_LAG =
      gauge("starling_loop_lag_seconds", "How long the last event waited for the loop.");

  /** Every metric, in the order of the page's table. */
  public static final List<Metric> ALL =
      withFeatures(
          STATE,
          STATE_CHANGES,
          START_TIME,
          PROBLEMS,
          PERMIT_HELD,
          PERMIT_LOST,
          VIEW_MEMBERS,
          EXPECTED,
          VIEWS,
          SUSPICIONS,
          OWNED_IPS,
          IP_OWNED,
          SERVICE_IPS,
          UNOWNED_IPS,
          CLAIMS,
          RELEASES,
          FAILOVER,
          FAILOVER_MAX,
          FAILOVER_PHASE,
          FAILOVER_PHASE_MAX,
          CHECK_PASSING,
          CHECK_RUNS,
          CHECK_DURATION,
          COMMAND_FAILED,
          COMMAND_RUNS,
          LINK_USABLE,
          LINK_NEEDED,
          LINK_CHANGES,
          FRAMES_ANSWERED,
          FRAMES_DROPPED,
          ANNOUNCEMENTS,
          CONFLICTS,
          DATAGRAMS_DROPPED,
          BAD_MESSAGES,
          ADDRESS_ERRORS,
          KEY_HOLDERS,
          CONFIG_RELOADS,
          CONFIG_REFUSED,
          LOST,
          QUEUE_DEPTH,
          LOOP_LAG,
          STRAINED,
          KUBERNETES_WATCHING,
          KUBERNETES_OBJECTS,
          KUBERNETES_LEFT_OUT,
          KUBERNETES_REQUESTS,
          KUBERNETES_SNAPSHOTS,
          KUBERNETES_WRITES,
          NOT_ANNOUNCED);

  private Metrics() {}

  private static List<Metric> withFeatures(Metric... others) {
    return Stream.of(
            List.of(others),
            RestartMetrics.ALL,
            ConnectionMetrics.ALL,
            StallMetrics.ALL,
            HostProbeMetrics.ALL,
            BgpMetrics.ALL,
            AssignMetrics.ALL,
            DeadNodeMetrics.ALL)
        .flatMap(List::stream)
        .toList();
  }
}
