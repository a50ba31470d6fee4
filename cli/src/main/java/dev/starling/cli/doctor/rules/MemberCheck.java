package dev.starling.cli.doctor.rules;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.cluster.DrainReport;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.settings.config.Fault;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.node.FirstFault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Judges the peers by what the running speaker knows, and sorts its problems into the checks. */
public final class MemberCheck {

  private final SpeakerView view;
  private final PeerResults results = new PeerResults();
  private final Set<List<Object>> reported = new HashSet<>();

  private MemberCheck(SpeakerView view) {
    this.view = view;
  }

  /**
   * Returns the findings about the speaker and its peers.
   *
   * @param hostChecked whether the checks of the host's addresses have run
   * @param shown the faults that the doctor has found in the file itself
   */
  public static List<Finding> judge(SpeakerView view, boolean hostChecked, List<Fault> shown) {
    MemberCheck check = new MemberCheck(view);
    Predicate<Problem> wanted =
        each -> !hostChecked || !ProblemCatalog.kindOf(each).isFoundOnHost();
    view.report().problems().stream().filter(wanted).forEach(each -> check.problem(each, false));
    view.report().warnings().stream().filter(wanted).forEach(each -> check.problem(each, true));
    check.state();
    check.unannounced();
    check.outage();
    check.faults(view.self(), shown);
    view.peers().forEach(check::peer);
    List<Finding> found = new ArrayList<>(check.results.findings());
    if (view.peers().isEmpty()) {
      found.addAll(PeerResults.skipped("The speaker has no peer."));
    }
    return found;
  }

  private void problem(Problem problem, boolean warning) {
    Finding finding = warning ? Finding.of(problem, /* warning= */ true) : Finding.of(problem);
    Topic topic = finding.check();
    results.add(topic == Topic.PEER_CLOCK ? finding.fixedBy("timedatectl set-ntp true") : finding);
    reported.add(List.of(topic, problem.peer()));
    reported.add(List.of(problem.peer()));
  }

  private void state() {
    String state = view.self().state();
    String message = "The speaker of " + view.node() + " is " + state + ".";
    String why = message + " " + view.report().why();
    results.add(
        switch (state) {
          case "ACTIVE", "SETTLING" -> Topic.SPEAKER.pass(message);
          case "DRAINING" -> drained();
          default -> Topic.SPEAKER.failure(why.strip(), "Fix the other findings first.");
        });
    if (isCutShort()) {
      results.add(
          Topic.SPEAKER.warning(
              "The speaker may have more problems than these.", "Read 'starling status'."));
    }
  }

  private Finding drained() {
    if (view.self().excluded()) {
      return Topic.SPEAKER.pass(
          view.node() + " owns no IP, as its label exclude-from-external-load-balancers asks.");
    }
    String why = String.join(", ", DrainReport.decode(view.report().why()).reasons());
    return Topic.SPEAKER.warning(
        view.node() + " is drained" + (why.isEmpty() ? "." : " (" + why + ")."),
        "When the maintenance is over, run 'starling undrain'. It names a reason that it cannot"
            + " remove, such as a setting or a cordon.");
  }

  /** Without a quorum the speaker cannot know what the other side of a partition announces. */
  private void unannounced() {
    if (!view.cluster().majority()) {
      return;
    }
    for (var finding : view.cluster().verdict().findings()) {
      if (Set.of(ProblemCode.IP_UNANNOUNCED, ProblemCode.NODES_EXCLUDED).contains(finding.code())) {
        String message = finding.message();
        String remedy = finding.remedy().replace('`', '\'');
        // Unless this node is drained, the cause may be an application or another host.
        results.add(
            view.self().state().equals("DRAINING") && !view.self().excluded()
                ? Topic.SPEAKER.failure(message, remedy)
                : Topic.SPEAKER.warning(message, remedy));
      }
    }
  }

  /** Without a quorum the verdict speaks only of the nodes that the speaker reaches. */
  private void outage() {
    for (var finding : view.cluster().verdict().findings()) {
      if (finding.code() == ProblemCode.SERVICE_DOWN) {
        results.add(Topic.SPEAKER.failure(finding.message(), finding.remedy().replace('`', '\'')));
      }
    }
  }

  private boolean isCutShort() {
    return view.report().problems().size() >= SpeakerView.LISTED_MAX;
  }

  private void faults(ClusterStatus.Node node, List<Fault> shown) {
    NodeReport.Settings settings = node.reported().settings();
    List<String> faults = settings.faults();
    if (!faults.isEmpty() && shown.stream().noneMatch(own -> isFirst(own, settings))) {
      String name = node.name();
      results.add(
          Topic.SETTINGS.failure(
              name + " has refused its changed settings file: " + faults.getFirst(), remedy(node)));
      reported.add(List.of(Topic.SETTINGS, name));
    }
  }

  private String remedy(ClusterStatus.Node node) {
    // 'starling check' accepts a file whose change only needs a restart.
    if (needsRestart(node.reported().settings())) {
      return "Restart the speaker of " + node.name() + ", or undo the change.";
    }
    return (view.isOnKubernetes()
            ? "Correct the Helm values or the ConfigMap"
            : "Correct the file" + (node.self() ? "" : " there"))
        + "; 'starling check' lists every fault.";
  }

  private static boolean needsRestart(NodeReport.Settings reported) {
    FirstFault first = reported.firstFault();
    // For 0.5 members: they report a fault only as text.
    return first != null
        ? first.needsRestart()
        : reported.faults().getFirst().contains("this change needs a restart");
  }

  /** The speaker may spell the file's name differently, and reports only the position. */
  private static boolean isFirst(Fault fault, NodeReport.Settings reported) {
    FirstFault first = reported.firstFault();
    // For 0.5 members: they report a fault only as text.
    return first != null
        ? first.equals(FirstFault.at(fault.line(), fault.column()))
        : reported.faults().getFirst().contains(":" + fault.line() + ":" + fault.column() + ": ");
  }

  private void peer(ClusterStatus.Node node) {
    String name = node.name();
    faults(node, List.of());
    for (Topic topic : PeerResults.TOPICS) {
      if (reported.contains(List.of(topic, name))) {
        continue;
      }
      if (node.member()) {
        member(topic, node);
      } else if (topic == Topic.PEER_PATH && node.state().equals("RESTARTING")) {
        results.add(
            topic.warning(
                name + " keeps its IPs within its restart grace, and has no speaker.",
                "Wait for its next speaker. After a crash, read the log there."));
      } else if (topic == Topic.PEER_PATH && !reported.contains(List.of(name))) {
        results.add(
            topic.warning(
                name + " is not in the group.",
                view.isOnKubernetes()
                    ? "Check its Node and its speaker's Pod."
                    : "Start its speaker, or run 'starling doctor' there."));
      } else {
        results.skip(topic, "Not in the group", name);
      }
    }
  }

  private void member(Topic topic, ClusterStatus.Node node) {
    String name = node.name();
    var report = node.report();
    if (topic == Topic.PEER_PATH) {
      path(node);
    } else if (topic == Topic.PEER_KEY) {
      key(name, node.key());
    } else if (report == null) {
      results.skip(
          topic,
          node.reports() || node.state().equals("SETTLING") ? "No report yet" : "Too old to report",
          name);
    } else if (topic == Topic.SETTINGS) {
      settings(name, values(node));
    } else if (report.clockOffsetMillis() != null) {
      results.clock(name, Math.round(report.clockOffsetMillis() / 1e3));
    } else {
      results.skip(topic, "Not measured yet", name);
    }
  }

  /** Membership alone proves nothing, because only a member's observers exchange heartbeats. */
  private void path(ClusterStatus.Node node) {
    if (node.report() != null || node.lastHeardMillis() != null) {
      results.pass(Topic.PEER_PATH, node.name());
    } else {
      results.skip(Topic.PEER_PATH, "In the group, but not heard directly", node.name());
    }
  }

  private void key(String name, String key) {
    String own = view.self().key();
    if (key.isEmpty() || own.isEmpty()) {
      results.skip(Topic.PEER_KEY, "The newest key is not known", name);
    } else if (key.equals(own)) {
      results.pass(Topic.PEER_KEY, name);
    } else {
      results.add(
          Topic.PEER_KEY.warning(
              "The newest key of " + name + " is " + key + ", and this speaker's is " + own + ".",
              view.isOnKubernetes()
                  ? "Wait for the Secret to reach both Pods, or delete the Pod with the older key."
                  : "Finish the change of key: give every node the same key file."));
    }
  }

  private static Map<String, String> values(ClusterStatus.Node node) {
    var values = new LinkedHashMap<>(node.reported().settings().values());
    if (!node.voteOnly()) {
      values.put("connections.drain", node.drainCoverage() == null ? "off" : "on");
    }
    return values;
  }

  private void settings(String name, Map<String, String> theirs) {
    var ours = values(view.self());
    List<String> differences =
        ours.keySet().stream()
            .filter(key -> theirs.containsKey(key) && !theirs.get(key).equals(ours.get(key)))
            .map(key -> key + " (" + theirs.get(key) + " there, " + ours.get(key) + " here)")
            .toList();
    if (!differences.isEmpty()) {
      results.add(
          Topic.SETTINGS.warning(
              name + " differs in " + Phrases.some(differences) + ".",
              "Give all nodes the same values."));
    } else if (isCutShort()) {
      results.skip(Topic.SETTINGS, "The speaker's list of problems is cut short", name);
    } else {
      results.pass(Topic.SETTINGS, name);
    }
  }
}
