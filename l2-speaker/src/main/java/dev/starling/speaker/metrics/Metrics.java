package dev.starling.speaker.metrics;

import java.util.List;
import java.util.stream.Stream;

/** The table of metrics: names, labels and {@code docs/reference/metrics.md} all come from here. */
public final class Metrics {
  private static final MetricTable TABLE = new MetricTable();

  static final Metric STATE =
      TABLE.gauge(
          "starling_state", "1 for the state that the speaker is in, 0 for the others.", "state");
  static final Metric STATE_CHANGES =
      TABLE.counter("starling_state_changes_total", "Times entered.", "state");
  static final Metric START_TIME =
      TABLE.gauge("starling_start_time_seconds", "When the speaker started, in Unix time.");
  static final Metric PROBLEMS =
      TABLE.gauge(
          "starling_problems",
          "1 while the speaker diagnoses the problem; `starling status` gives the remedy.",
          "cause",
          "peer");
  static final Metric PERMIT_HELD =
      TABLE.gauge("starling_permit_held", "1 while the speaker may answer.");
  static final Metric PERMIT_LOST =
      TABLE.counter("starling_permit_lost_total", "Times the permit was lost.");
  static final Metric VIEW_MEMBERS =
      TABLE.gauge("starling_view_members", "Members of the view in force.");
  static final Metric EXPECTED =
      TABLE.gauge("starling_expected_speakers", "Speakers that ought to exist.");
  static final Metric VIEWS =
      TABLE.counter("starling_views_total", "Views installed, by change or merge.", "kind");
  static final Metric SUSPICIONS = TABLE.counter("starling_suspicions_total", "Members suspected.");
  static final Metric OWNED_IPS =
      TABLE.gauge("starling_owned_ips", "Service IPs owned by this speaker.");
  static final Metric IP_OWNED =
      TABLE.gauge(
          "starling_ip_owned",
          "1 for each IP that this speaker owns; 4096 IPs at most.",
          "service",
          "ip");
  static final Metric SERVICE_IPS = TABLE.gauge("starling_service_ips", "Service IPs configured.");
  static final Metric UNOWNED_IPS =
      TABLE.gauge(
          "starling_unowned_ips",
          "Service IPs without an owner in this view, by reason.",
          "reason");
  static final Metric CLAIMS =
      TABLE.counter("starling_claims_total", "IPs claimed, by cause.", "cause");
  static final Metric RELEASES = TABLE.counter("starling_releases_total", "IPs released.");
  static final Metric FAILOVER =
      TABLE.histogram(
          "starling_failover_duration_seconds",
          "From the last that was heard of the old owner to our first frame.",
          "cause");
  static final Metric FAILOVER_MAX =
      TABLE.gauge(
          "starling_failover_duration_seconds_max",
          "The maximum over the last few minutes.",
          "cause");
  static final Metric FAILOVER_PHASE =
      TABLE.histogram(
          "starling_failover_phase_seconds",
          "Time from the start of a failover to each phase.",
          "phase");
  static final Metric FAILOVER_PHASE_MAX =
      TABLE.gauge(
          "starling_failover_phase_seconds_max", "The maximum over the last few minutes.", "phase");
  static final Metric CHECK_PASSING =
      TABLE.gauge(
          "starling_check_passing",
          "1 while a health check passes, or waits for a claim or a start-up; 0 while it fails"
              + " or has no result.",
          "service",
          "check");
  static final Metric CHECK_RUNS =
      TABLE.counter(
          "starling_check_runs_total",
          "Runs of a health check: passed or failed.",
          "service",
          "check",
          "result");
  static final Metric CHECK_DURATION =
      TABLE.gauge(
          "starling_check_duration_seconds",
          "How long the last run of a health check took.",
          "service",
          "check");
  static final Metric SERVICE_DOWN =
      TABLE.gauge(
          "starling_service_down",
          "1 if more than minor checks of the service fail on this node. Only a node that announces"
              + " the service has it.",
          "service");
  static final Metric COMMAND_FAILED =
      TABLE.gauge(
          "starling_command_failed",
          "1 if the last run of the command failed.",
          "service",
          "command");
  static final Metric COMMAND_RUNS =
      TABLE.counter(
          "starling_command_runs_total",
          "Runs of the command: succeeded or failed.",
          "service",
          "command",
          "result");
  static final Metric LINK_USABLE =
      TABLE.gauge("starling_link_usable", "1 while the link is usable.", "link");
  static final Metric LINK_NEEDED =
      TABLE.gauge(
          "starling_link_needed",
          "1 if a service needs the link on this node, or the link has been usable; 0 for a spare.",
          "link");
  static final Metric LINK_CHANGES =
      TABLE.counter("starling_link_changes_total", "Changes of a link.", "link");
  static final Metric FRAMES_ANSWERED =
      TABLE.counter(
          "starling_frames_answered_total",
          "ARP requests and neighbour solicitations answered.",
          "link",
          "family");
  static final Metric FRAMES_DROPPED =
      TABLE.counter(
          "starling_frames_dropped_total",
          "Frames seen and not answered, by reason.",
          "link",
          "reason");
  static final Metric ANNOUNCEMENTS =
      TABLE.counter(
          "starling_announcements_total",
          "Gratuitous ARP frames and unsolicited neighbour advertisements sent.");
  static final Metric CONFLICTS =
      TABLE.counter(
          "starling_conflicts_total",
          "Claims of owned IPs by other hosts; at most one in ten seconds for each IP.",
          "link");
  static final Metric DATAGRAMS_DROPPED =
      TABLE.counter(
          "starling_datagrams_dropped_total",
          "Datagrams of other speakers, or of strangers, refused.",
          "reason");
  static final Metric BAD_MESSAGES =
      TABLE.counter(
          "starling_bad_messages_total", "Messages of other speakers that could not be read.");
  static final Metric ADDRESS_ERRORS =
      TABLE.counter(
          "starling_address_errors_total",
          "Failed attempts to read or change the addresses on `lo` and the ARP sysctls.");
  static final Metric KEY_HOLDERS =
      TABLE.gauge(
          "starling_key_holders",
          "This speaker, plus the other members whose newest key is this one.",
          "key_id");
  static final Metric CONFIG_RELOADS =
      TABLE.counter("starling_config_reload_total", "Configurations applied or refused.", "result");
  static final Metric CONFIG_REFUSED =
      TABLE.gauge(
          "starling_config_refused",
          "1 while the settings files differ from what is in force, because they were refused.");
  static final Metric LOST =
      TABLE.counter(
          "starling_lost_total",
          "Events, questions and notes dropped since a queue was full, by kind.",
          "kind");
  static final Metric QUEUE_DEPTH =
      TABLE.gauge("starling_queue_depth", "Events that wait for the loop.");
  static final Metric LOOP_LAG =
      TABLE.gauge("starling_loop_lag_seconds", "How long the last event waited for the loop.");
  static final Metric STRAINED =
      TABLE.gauge(
          "starling_strained",
          "1 while this speaker is short of CPU, so that its timers are often late.");
  static final Metric KUBERNETES_WATCHING =
      TABLE.gauge(
          "starling_kubernetes_watching",
          "1 while the watch of this kind works. The `starling_kubernetes` metrics need Kubernetes.",
          "kind");
  static final Metric KUBERNETES_OBJECTS =
      TABLE.gauge("starling_kubernetes_objects", "Objects of the cluster that are known.", "kind");
  static final Metric KUBERNETES_LEFT_OUT =
      TABLE.gauge(
          "starling_kubernetes_left_out",
          "Objects that are left out, since they find no room or have too many labels; 2000 at most.",
          "kind");
  static final Metric KUBERNETES_REQUESTS =
      TABLE.counter(
          "starling_kubernetes_requests_total",
          "Requests to the API server. The verb `ping` is the check of the connection.",
          "verb");
  static final Metric KUBERNETES_SNAPSHOTS =
      TABLE.counter(
          "starling_kubernetes_snapshots_total", "Changes of the cluster that led to a new plan.");
  static final Metric KUBERNETES_WRITES =
      TABLE.counter(
          "starling_kubernetes_writes_total",
          "Attempts to write to the API server: status, event or key, and how it went; writer and"
              + " ended once a fault of the program has ended them.",
          "kind",
          "result");
  static final Metric NOT_ANNOUNCED =
      TABLE.gauge(
          "starling_kubernetes_not_announced",
          "Services and parts of objects that are not announced as the cluster asks, by reason.",
          "reason");

  /** Every metric, in the order of the page's table. */
  public static final List<Metric> ALL =
      Stream.of(
              TABLE,
              RestartMetrics.TABLE,
              ConnectionMetrics.TABLE,
              BalanceMetrics.TABLE,
              StallMetrics.TABLE,
              DampingMetrics.TABLE,
              HostProbeMetrics.TABLE,
              BgpMetrics.TABLE,
              AssignMetrics.TABLE,
              DeadNodeMetrics.TABLE)
          .flatMap(MetricTable::stream)
          .toList();

  private Metrics() {}
}
