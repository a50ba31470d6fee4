package dev.starling.speaker.status.cluster;

import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.SpeakerState;
import dev.starling.speaker.core.SpeakerStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Judges the cluster: critical if an IP is not announced, a warning if anything else is wrong. */
final class ClusterVerdict {
  private static final int FINDINGS_MAX = 50;
  private static final int NODES_MAX = 20;
  private static final int NAMED_MAX = 3;
  private static final String CRITICAL = "critical";
  private static final String WARNING = "warning";

  /** A Service that is new or scaled to zero is no fault, as in the alert StarlingNotAnnounced. */
  private static final Set<String> WAITING = Set.of("noServableEndpoint", "noIPAllocated");

  /** Nodes that report the same finding share it. */
  private record Finding(String level, String cause, String message, String remedy) {}

  private final ClusterState state;
  private final Map<Finding, List<String>> findings = new LinkedHashMap<>();

  private long waitingServices;
  private long withheldServices;
  private int unannounced;
  private int idle;

  private ClusterVerdict(ClusterState state) {
    this.state = state;
  }

  static Verdict of(ClusterState state) {
    ClusterVerdict verdict = new ClusterVerdict(state);
    if (verdict.isStarting()) {
      verdict.judgeView();
    } else {
      verdict.judgeIps();
      verdict.judgeView();
      verdict.judgeMembers();
      verdict.judgeStates();
      verdict.judgeExclusions();
    }
    for (ClusterState.Node node : state.nodes()) {
      verdict.judgeReport(node.name(), node.reported());
    }
    return verdict.result();
  }

  /** Says how far this speaker can be trusted: it knows only its side of a partition. */
  private void judgeView() {
    String self = state.status().node();
    int expected = state.election().expected().size();
    if (isStarting()) {
      add(
          WARNING,
          "node_settling",
          List.of(self),
          self + " is starting, and cannot tell yet which nodes announce the IPs.",
          "Wait a few seconds, or ask a speaker on another node.");
    } else if (lacksQuorum()
        && 2 * (state.members() + inGrace(/* planned= */ true).size()) > expected) {
      add(
          WARNING,
          "no_quorum",
          List.of(),
          self + " has no quorum until the restarting speakers are back.",
          "Wait for them. IPs with the policy `unique` need a quorum.");
    } else if (lacksQuorum()) {
      add(
          WARNING,
          "no_quorum",
          List.of(),
          self
              + " reaches only "
              + state.members()
              + " of "
              + expected
              + " nodes, which is no quorum. The others may be running behind a partition.",
          "Run `starling doctor` on "
              + self
              + ", and ask a speaker on another node too. IPs with the policy `unique` need a quorum.");
    }
  }

  private boolean isStarting() {
    return state.status().view() == null
        || (state.status().state() == SpeakerState.SETTLING && lacksQuorum());
  }

  private boolean lacksQuorum() {
    return 2 * state.members() <= state.election().expected().size();
  }

  /**
   * Such a speaker knows neither all IPs nor their candidates. Its own report gives the warning.
   */
  private boolean isStale() {
    return state.election().outcome().stale().contains(state.status().node());
  }

  private void judgeIps() {
    if (isStale()) {
      return;
    }
    List<IpTable.Row> problems = state.ips().rows().subList(0, state.ips().problems());
    idle = (int) problems.stream().filter(this::awaitsEndpoint).count();
    List<IpTable.Row> rows =
        problems.stream().filter(row -> !isAnsweredElsewhere(row) && !awaitsEndpoint(row)).toList();
    unannounced = rows.size();
    if (!rows.isEmpty()) {
      List<String> names =
          rows.stream().limit(NAMED_MAX).map(row -> row.ip() + " (" + row.service() + ")").toList();
      add(
          CRITICAL,
          "ip_unannounced",
          List.of(),
          (lacksQuorum() ? "No node that " + state.status().node() + " reaches" : "No node")
              + " announces "
              + listed(names, rows.size())
              + ".",
          "Run `starling why " + rows.getFirst().ip() + "` for the cause and the remedy.");
    }
  }

  private boolean awaitsEndpoint(IpTable.Row row) {
    var routed = state.ips().routedService(row);
    return row.wanted() == null && routed != null && routed.ineligible().equals("noEndpoints");
  }

  private static boolean isAnsweredElsewhere(IpTable.Row row) {
    return row.refusal().equals(Silence.ANSWERED_ELSEWHERE.name());
  }

  private void judgeMembers() {
    List<String> down = named(node -> node.member() == null && node.grace() == null);
    warn(
        "node_down",
        down,
        "is not in the cluster.",
        "are not in the cluster.",
        "Check the host and its speaker, then run `starling doctor` there.");
    warn(
        "node_restarting",
        inGrace(/* planned= */ true),
        "is restarting its speaker, and keeps its IPs.",
        "are restarting their speakers, and keep their IPs.",
        "Wait for the new speaker. The IPs move if the restart grace ends first.");
    warn(
        "speaker_crashed",
        inGrace(/* planned= */ false),
        "has lost its speaker, and keeps its IPs while its host answers.",
        "have lost their speakers, and keep their IPs while their hosts answer.",
        "Read the speaker's log there. The IPs move if no speaker starts within the restart grace.");
  }

  private List<String> inGrace(boolean planned) {
    return named(
        node -> node.member() == null && node.grace() != null && node.grace().planned() == planned);
  }

  private void judgeStates() {
    warn(
        "node_isolated",
        inState("ISOLATED"),
        "reaches neither a peer nor its witness.",
        "reach neither a peer nor their witness.",
        "Check the cable and the gateway.");
    warn(
        "node_stalled",
        inState("LOCAL_STALL"),
        "has lost its lease.",
        "have lost their lease.",
        "Run `starling doctor` there: the node lacks CPU time, or loses heartbeats.");
    warn(
        "node_yielding",
        inState("YIELDING"),
        "is silent until it merges with a larger group.",
        "are silent until they merge with a larger group.",
        "Wait a few seconds.");
    warn(
        "node_settling",
        inState("SETTLING"),
        "is starting, and answers for no IP yet.",
        "are starting, and answer for no IP yet.",
        "Wait a few seconds; then run `starling status` there.");
    warn(
        "node_draining",
        named(node -> node.state().equals("DRAINING") && !node.isExcluded()),
        "is drained.",
        "are drained.",
        "After the maintenance, run `starling undrain` there, or end the reason that its status gives.");
    warn(
        "node_unexpected",
        named(node -> !node.expected()),
        "is a member, but is not among this node's peers.",
        "are members, but are not among this node's peers.",
        state.nodes().stream().anyMatch(ClusterState.Node::isOnKubernetes)
            ? "Check that its Node and its speaker's Pod exist, and that this speaker reaches the"
                + " API server."
            : "Give all nodes the same peers.");
    warn(
        "link_down",
        named(ClusterVerdict::hasUnusableLink),
        "has a service link that it cannot use.",
        "have a service link that they cannot use.",
        "Check the cable and `ip link`, then run `starling doctor` there.");
    warn(
        "cpu_starved",
        named(node -> node.reported().strained()),
        "is short of CPU time, so its speaker may stall.",
        "are short of CPU time, so their speakers may stall.",
        "Run `starling doctor` there. Lower the node's load or lift a CPU limit, or set `realtime: true`.");
  }

  private void judgeExclusions() {
    if (state.nodes().stream().allMatch(ClusterState.Node::isExcluded)) {
      add(
          WARNING,
          "nodes_excluded",
          List.of(),
          "No node may announce an IP: each has the label"
              + " node.kubernetes.io/exclude-from-external-load-balancers.",
          "Remove the label from a Node, or set `kubernetes.ignoreExcludeLabel: true`.");
    }
  }

  private static boolean hasUnusableLink(ClusterState.Node node) {
    SpeakerStatus.MemberStatus member = node.member();
    if (member == null || !node.state().equals("ACTIVE")) {
      return false;
    }
    List<NodeReport.Link> links = node.reported().links();
    // Kubernetes takes every link of a node, also a spare one without a cable.
    return node.isOnKubernetes()
        ? !links.isEmpty() && member.usableLinks().isEmpty()
        : links.stream().anyMatch(link -> !link.usable());
  }

  private void judgeReport(String node, NodeReport report) {
    List<String> nodes = List.of(node);
    Stream.concat(report.problems().stream(), report.warnings().stream())
        .forEach(each -> add(WARNING, each.cause(), nodes, each.message(), each.remedy()));
    for (NodeReport.FailedCheck check : report.checks().failed()) {
      add(
          WARNING,
          "check_failing",
          nodes,
          "The health check " + check.name() + " of " + check.service() + " fails.",
          "Run `starling why " + check.service() + "` for the check's error.");
    }
    if (node.equals(state.status().node())) {
      // Every speaker reads the same objects, but not at the same moment.
      report.notAnnounced().forEach(this::judgeObjects);
    }
    List<String> faults = report.settings().faults();
    if (!faults.isEmpty()) {
      add(
          WARNING,
          "settings_refused",
          nodes,
          "The speaker has refused its changed settings: " + faults.getFirst(),
          "Do as the message says; `starling check` tests a file. The earlier settings stay in force.");
    }
    if (!report.apiServer().isEmpty()) {
      add(
          WARNING,
          "api_server",
          nodes,
          "The speaker cannot follow the cluster: " + report.apiServer(),
          "Run `starling doctor` there. Failover works meanwhile, but that node learns of no change.");
    }
  }

  private void judgeObjects(NodeReport.NotAnnounced group) {
    long count = group.count();
    if (WAITING.contains(group.reason())) {
      waitingServices += count;
      return;
    }
    boolean services = group.areServices();
    withheldServices += services ? count : 0;
    String objects = group.first() + (count > 1 ? " and " + (count - 1) + " more" : "");
    add(
        WARNING,
        "not_announced",
        List.of(),
        "Starling cannot use " + objects + " as asked: " + group.reason() + ".",
        services
            ? "Run `starling why " + group.first() + "` for the cause and the remedy."
            : group.reason().equals("ipOfLink")
                ? "Run `starling doctor` on the node whose link has the address."
                : "`starling status` lists the objects, and `starling why` explains a Service.");
  }

  private List<String> inState(String name) {
    return named(node -> node.state().equals(name));
  }

  private List<String> named(Predicate<ClusterState.Node> test) {
    return state.nodes().stream().filter(test).map(ClusterState.Node::name).toList();
  }

  private void warn(String cause, List<String> nodes, String one, String many, String remedy) {
    if (!nodes.isEmpty()) {
      add(
          WARNING,
          cause,
          nodes,
          listed(nodes, nodes.size()) + " " + (nodes.size() == 1 ? one : many),
          remedy);
    }
  }

  private void add(String level, String cause, List<String> nodes, String message, String remedy) {
    findings
        .computeIfAbsent(new Finding(level, cause, message, remedy), _ -> new ArrayList<>())
        .addAll(nodes);
  }

  private static String listed(List<String> items, int count) {
    List<String> named = items.subList(0, Math.min(items.size(), NAMED_MAX));
    if (count > named.size()) {
      return String.join(", ", named) + " and " + (count - named.size()) + " more";
    }
    return count == 1
        ? named.getFirst()
        : String.join(", ", named.subList(0, count - 1)) + " and " + named.getLast();
  }

  private Verdict result() {
    List<Verdict.Finding> list = new ArrayList<>();
    findings.forEach(
        (finding, nodes) -> {
          if (list.size() < FINDINGS_MAX) {
            list.add(
                new Verdict.Finding(
                    finding.level(),
                    finding.cause(),
                    nodes.stream().limit(NODES_MAX).toList(),
                    nodes.size(),
                    finding.message(),
                    finding.remedy()));
          }
        });
    String level = unannounced > 0 ? CRITICAL : findings.isEmpty() ? "healthy" : WARNING;
    return new Verdict(level, summary(), findings.size(), list);
  }

  private String summary() {
    String self = state.status().node();
    if (isStarting()) {
      return self + " is starting, and has not met the other nodes yet.";
    }
    int expected = state.election().expected().size();
    String nodes =
        state.members()
            + " of "
            + expected
            + (expected == 1 ? " node " : " nodes ")
            + (state.members() == 1 ? "is" : "are");
    return ips()
        + "; "
        + nodes
        + (lacksQuorum() ? " up, as seen from " + self + " without a quorum." : " up.")
        + withheld()
        + waiting();
  }

  private String ips() {
    if (isStale()) {
      return state.status().node() + " has a stale plan, so ask another node about the IPs";
    }
    int total = state.ips().rows().size() - idle;
    int elsewhere = state.ips().problems() - unannounced - idle;
    if (elsewhere > 0) {
      return "Hosts outside of this group answer for "
          + elsewhere
          + " of "
          + total
          + " IPs"
          + (unannounced == 0 ? "" : ", and none for " + unannounced);
    }
    if (total <= 1) {
      return total == 0
          ? (withheldServices + waitingServices == 0
              ? "There is no service IP"
              : "No IP is announced")
          : "The service IP is " + (unannounced == 0 ? "" : "not ") + "announced";
    }
    return unannounced == 0
        ? "All " + total + " IPs are announced"
        : unannounced
            + " of "
            + total
            + " IPs "
            + (unannounced == 1 ? "is" : "are")
            + " not announced";
  }

  private String withheld() {
    if (withheldServices == 0) {
      return "";
    }
    return (withheldServices == 1 ? " 1 Service is" : " " + withheldServices + " Services are")
        + " not announced.";
  }

  private String waiting() {
    // The plan may list the same Services.
    waitingServices = Math.max(waitingServices, idle);
    if (waitingServices == 0) {
      return "";
    }
    return (waitingServices == 1 ? " 1 Service waits" : " " + waitingServices + " Services wait")
        + " for an IP or a ready endpoint.";
  }
}
