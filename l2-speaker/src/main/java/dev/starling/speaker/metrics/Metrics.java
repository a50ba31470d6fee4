package dev.starling.speaker.metrics;

import java.util.List;
import java.util.stream.Stream;

/** The table of metrics: names, labels and {@code docs/reference/metrics.md} all come from here. */
public final class Metrics {
  static final Metric STATE =
      new Metric(
          "starling_state",
          Metric.Type.GAUGE,
          List.of("state"),
          "1 for the state that the speaker is in, 0 for the others.");
  static final Metric START_TIME =
      Metric.gauge("starling_start_time_seconds", "When the speaker started, in Unix time.");
  static final Metric STATE_CHANGES =
      new Metric(
          "starling_state_changes_total", Metric.Type.COUNTER, List.of("state"), "Times entered.");
  static final Metric PERMIT_HELD =
      new Metric(
          "starling_permit_held", Metric.Type.GAUGE, List.of(), "1 while the speaker may answer.");
  static final Metric PERMIT_LOST =
      new Metric(
          "starling_permit_lost_total",
          Metric.Type.COUNTER,
          List.of(),
          "Times the permit was lost.");
  static final Metric VIEW_MEMBERS =
      new Metric(
          "starling_view_members", Metric.Type.GAUGE, List.of(), "Members of the view in force.");
  static final Metric EXPECTED =
      new Metric(
          "starling_expected_speakers",
          Metric.Type.GAUGE,
          List.of(),
          "Speakers that ought to exist.");
  static final Metric VIEWS =
      new Metric(
          "starling_views_total",
          Metric.Type.COUNTER,
          List.of("kind"),
          "Views installed, by change or merge.");
  static final Metric SUSPICIONS =
      new Metric("starling_suspicions_total", Metric.Type.COUNTER, List.of(), "Members suspected.");
  static final Metric OWNED_IPS =
      new Metric(
          "starling_owned_ips", Metric.Type.GAUGE, List.of(), "Service IPs owned by this speaker.");
  static final Metric IP_OWNED =
      Metric.gauge(
          "starling_ip_owned",
          "1 for each IP that this speaker owns; 4096 IPs at most.",
          "service",
          "ip");
  static final Metric SERVICE_IPS =
      new Metric("starling_service_ips", Metric.Type.GAUGE, List.of(), "Service IPs configured.");
  static final Metric UNOWNED_IPS =
      new Metric(
          "starling_unowned_ips",
          Metric.Type.GAUGE,
          List.of("reason"),
          "Service IPs without an owner in this view, by reason.");
  static final Metric CLAIMS =
      new Metric(
          "starling_claims_total", Metric.Type.COUNTER, List.of("cause"), "IPs claimed, by cause.");
  static final Metric RELEASES =
      new Metric("starling_releases_total", Metric.Type.COUNTER, List.of(), "IPs released.");
  static final Metric FAILOVER =
      new Metric(
          "starling_failover_duration_seconds",
          Metric.Type.HISTOGRAM,
          List.of("cause"),
          "From the last that was heard of the old owner to our first frame.");

  static final Metric FAILOVER_MAX =
      new Metric(
          "starling_failover_duration_seconds_max",
          Metric.Type.GAUGE,
          List.of("cause"),
          "The longest of the last minutes.");
  static final Metric FAILOVER_PHASE =
      new Metric(
          "starling_failover_phase_seconds",
          Metric.Type.HISTOGRAM,
          List.of("phase"),
          "From the same beginning to each phase.");

  static final Metric FAILOVER_PHASE_MAX =
      new Metric(
          "starling_failover_phase_seconds_max",
          Metric.Type.GAUGE,
          List.of("phase"),
          "The longest of the last minutes.");
  static final Metric LINK_USABLE =
      new Metric(
          "starling_link_usable",
          Metric.Type.GAUGE,
          List.of("link"),
          "1 while the link is usable.");
  static final Metric LINK_NEEDED =
      new Metric(
          "starling_link_needed",
          Metric.Type.GAUGE,
          List.of("link"),
          "1 if a service needs the link on this node, or the link has been usable; 0 for a spare.");
  static final Metric LINK_CHANGES =
      new Metric(
          "starling_link_changes_total",
          Metric.Type.COUNTER,
          List.of("link"),
          "Changes of a link.");
  static final Metric FRAMES_ANSWERED =
      new Metric(
          "starling_frames_answered_total",
          Metric.Type.COUNTER,
          List.of("link", "family"),
          "ARP requests and neighbour solicitations answered.");
  static final Metric FRAMES_DROPPED =
      new Metric(
          "starling_frames_dropped_total",
          Metric.Type.COUNTER,
          List.of("link", "reason"),
          "Frames seen and not answered, by reason.");
  static final Metric ANNOUNCEMENTS =
      new Metric(
          "starling_announcements_total",
          Metric.Type.COUNTER,
          List.of(),
          "Gratuitous ARP frames and unsolicited neighbour advertisements sent.");
  static final Metric CONFLICTS =
      new Metric(
          "starling_conflicts_total",
          Metric.Type.COUNTER,
          List.of("link"),
          "Claims of owned IPs by other hosts; at most one in ten seconds for each IP.");
  static final Metric DATAGRAMS_DROPPED =
      new Metric(
          "starling_datagrams_dropped_total",
          Metric.Type.COUNTER,
          List.of("reason"),
          "Datagrams of other speakers, or of strangers, refused.");
  static final Metric BAD_MESSAGES =
      new Metric(
          "starling_bad_messages_total",
          Metric.Type.COUNTER,
          List.of(),
          "Messages of other speakers that could not be read.");
  static final Metric ADDRESS_ERRORS =
      new Metric(
          "starling_address_errors_total",
          Metric.Type.COUNTER,
          List.of(),
          "Failed attempts to read or change the addresses on `lo` and the ARP sysctls.");
  static final Metric KEY_HOLDERS =
      new Metric(
          "starling_key_holders",
          Metric.Type.GAUGE,
          List.of("key_id"),
          "This speaker, plus the other members whose newest key is this one.");
  static final Metric PROBLEMS =
      new Metric(
          "starling_problems",
          Metric.Type.GAUGE,
          List.of("cause", "peer"),
          "1 while the speaker diagnoses the problem; `starling status` gives the remedy.");
  static final Metric STRAINED =
      new Metric(
          "starling_strained",
          Metric.Type.GAUGE,
          List.of(),
          "1 while this speaker is short of CPU, so that its timers are often late.");
  static final Metric CONFIG_RELOADS =
      new Metric(
          "starling_config_reload_total",
          Metric.Type.COUNTER,
          List.of("result"),
          "Configurations applied or refused.");
  static final Metric CONFIG_REFUSED =
      new Metric(
          "starling_config_refused",
          Metric.Type.GAUGE,
          List.of(),
          "1 while the settings files differ from what is in force, because they were refused.");
  static final Metric KUBERNETES_WATCHING =
      new Metric(
          "starling_kubernetes_watching",
          Metric.Type.GAUGE,
          List.of("kind"),
          "1 while the watch of this kind works. The `starling_kubernetes` metrics need Kubernetes.");
  static final Metric KUBERNETES_OBJECTS =
      new Metric(
          "starling_kubernetes_objects",
          Metric.Type.GAUGE,
          List.of("kind"),
          "Objects of the cluster that are known.");
  static final Metric KUBERNETES_LEFT_OUT =
      new Metric(
          "starling_kubernetes_left_out",
          Metric.Type.GAUGE,
          List.of("kind"),
          "Objects that are left out, since they find no room or have too many labels; 2000 at most.");
  static final Metric KUBERNETES_REQUESTS =
      new Metric(
          "starling_kubernetes_requests_total",
          Metric.Type.COUNTER,
          List.of("verb"),
          "Requests to the API server. The verb `ping` is the check of the connection.");
  static final Metric KUBERNETES_SNAPSHOTS =
      new Metric(
          "starling_kubernetes_snapshots_total",
          Metric.Type.COUNTER,
          List.of(),
          "Changes of the cluster that led to a new plan.");
  static final Metric KUBERNETES_WRITES =
      new Metric(
          "starling_kubernetes_writes_total",
          Metric.Type.COUNTER,
          List.of("kind", "result"),
          "Attempts to write to the API server: status, event or key, and how it went; writer and"
              + " ended once a fault of the program has ended them.");
  static final Metric NOT_ANNOUNCED =
      new Metric(
          "starling_kubernetes_not_announced",
          Metric.Type.GAUGE,
          List.of("reason"),
          "Services and parts of objects that are not announced as the cluster asks, by reason.");
  static final Metric CHECK_PASSING =
      new Metric(
          "starling_check_passing",
          Metric.Type.GAUGE,
          List.of("service", "check"),
          "1 while a health check passes, or waits for a claim or a start-up; 0 while it fails"
              + " or has no result.");
  static final Metric CHECK_RUNS =
      new Metric(
          "starling_check_runs_total",
          Metric.Type.COUNTER,
          List.of("service", "check", "result"),
          "Runs of a health check: passed or failed.");
  static final Metric CHECK_DURATION =
      new Metric(
          "starling_check_duration_seconds",
          Metric.Type.GAUGE,
          List.of("service", "check"),
          "How long the last run of a health check took.");
  static final Metric COMMAND_FAILED =
      new Metric(
          "starling_command_failed",
          Metric.Type.GAUGE,
          List.of("service", "command"),
          "1 if the last run of onClaim or onRelease failed.");
  static final Metric COMMAND_RUNS =
      new Metric(
          "starling_command_runs_total",
          Metric.Type.COUNTER,
          List.of("service", "command", "result"),
          "Runs of onClaim or onRelease: succeeded or failed.");
  static final Metric LOST =
      new Metric(
          "starling_lost_total",
          Metric.Type.COUNTER,
          List.of("kind"),
          "Events, questions and notes dropped since a queue was full, by kind.");
  static final Metric QUEUE_DEPTH =
      new Metric(
          "starling_queue_depth", Metric.Type.GAUGE, List.of(), "Events that wait for the loop.");
  static final Metric LOOP_LAG =
      new Metric(
          "starling_loop_lag_seconds",
          Metric.Type.GAUGE,
          List.of(),
          "How long the last event waited for the loop.");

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
            StallMetrics.ALL,
            HostProbeMetrics.ALL,
            BgpMetrics.ALL,
            AssignMetrics.ALL,
            DeadNodeMetrics.ALL)
        .flatMap(List::stream)
        .toList();
  }
}
