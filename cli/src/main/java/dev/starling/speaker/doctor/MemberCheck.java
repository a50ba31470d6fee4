package dev.starling.speaker.doctor;

import dev.starling.speaker.config.Fault;
import dev.starling.speaker.status.json.JsonTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Judges the peers by what the running speaker knows, and sorts its problems into the checks. */
public final class MemberCheck {
  /** The causes that other checks find themselves, with a command, when they have the settings. */
  private static final Set<String> FOUND_ON_THE_HOST =
      Set.of(
          "address_answered",
          "address_on_card",
          "address_unsafe",
          "address_missing",
          "address_is_gateway",
          "interface_missing");

  /** The problems that leave traffic and failover intact. */
  private static final Set<String> MILD =
      Set.of(
          "unexpected_sender",
          "address_permanent",
          "placement_waiting",
          "fast_withdrawal_waiting",
          "bgp_hold_time_pending",
          "bfd_echo_lost",
          "bgp_route_unsent",
          "bgp_no_service");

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
    for (String list : List.of("problems", "warnings")) {
      view.report().objects(list).stream()
          .filter(each -> !hostChecked || !FOUND_ON_THE_HOST.contains(each.text("cause")))
          .forEach(each -> check.problem(each, list.equals("warnings")));
    }
    check.state();
    check.unannounced();
    check.faults(view.self(), shown);
    view.peers().forEach(check::peer);
    List<Finding> found = new ArrayList<>(check.results.findings());
    if (view.peers().isEmpty()) {
      found.addAll(PeerResults.skipped("The speaker has no peer."));
    }
    return found;
  }

  private static Topic topicOf(String cause) {
    return switch (cause) {
      case "peer_silent", "udp_blocked_inbound", "udp_blocked_outbound", "peer_not_joined" ->
          Topic.PEER_PATH;
      case "datagrams_altered", "other_protocol", "cannot_bind", "bind_link_down" ->
          Topic.PEER_PATH;
      case "clock_offset" -> Topic.PEER_CLOCK;
      case "cluster_mismatch" -> Topic.PEER_KEY;
      case "node_name_mismatch", "duplicate_node_name", "unexpected_sender" -> Topic.SETTINGS;
      case "settings_differ", "routes_differ", "placement_differs" -> Topic.SETTINGS;
      case "address_denied" -> Topic.CAPABILITIES;
      case String key when key.startsWith("key_") -> Topic.PEER_KEY;
      case String bgp when bgp.matches("(bgp|bfd|frr|fast_withdrawal)_.*") -> Topic.BGP;
      case String link when link.matches("(address|link|witness|interface)_.*") -> Topic.ADDRESSES;
      default -> Topic.SPEAKER;
    };
  }

  private void problem(JsonTree problem, boolean warning) {
    String cause = problem.text("cause");
    Topic topic = topicOf(cause);
    String message = problem.text("message");
    String remedy = problem.text("remedy");
    Finding finding =
        warning || MILD.contains(cause)
            ? topic.warning(message, remedy)
            : topic.failure(message, remedy);
    results.add(topic == Topic.PEER_CLOCK ? finding.fixedBy("timedatectl set-ntp true") : finding);
    reported.add(List.of(topic, problem.text("peer")));
    reported.add(List.of(problem.text("peer")));
  }

  private void state() {
    String state = view.self().text("state");
    String message = "The speaker of " + view.node() + " is " + state + ".";
    String why = message + " " + view.report().text("why");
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
    if (view.self().flag("excluded")) {
      return Topic.SPEAKER.pass(
          view.node() + " owns no IP, as its label exclude-from-external-load-balancers asks.");
    }
    String why = view.report().text("why").split(";", 2)[0];
    return Topic.SPEAKER.warning(
        view.node() + " is drained" + (why.isEmpty() ? "." : " (" + why + ")."),
        "When the maintenance is over, run 'starling undrain'. It names a reason that it cannot"
            + " remove, such as a setting or a cordon.");
  }

  /** Without a quorum the speaker cannot know what the other side of a partition announces. */
  private void unannounced() {
    if (!view.cluster().flag("majority")) {
      return;
    }
    for (JsonTree finding : view.cluster().object("verdict").objects("findings")) {
      if (Set.of("ip_unannounced", "nodes_excluded").contains(finding.text("cause"))) {
        String message = finding.text("message");
        String remedy = finding.text("remedy").replace('`', '\'');
        // Unless this node is drained, the cause may be an application or another host.
        results.add(
            view.self().text("state").equals("DRAINING") && !view.self().flag("excluded")
                ? Topic.SPEAKER.failure(message, remedy)
                : Topic.SPEAKER.warning(message, remedy));
      }
    }
  }

  private boolean isCutShort() {
    return view.report().objects("problems").size() >= SpeakerView.LISTED_MAX;
  }

  private void faults(JsonTree node, List<Fault> shown) {
    List<String> faults = node.object("report").object("settings").texts("faults");
    if (!faults.isEmpty() && shown.stream().noneMatch(own -> isSame(own, faults.getFirst()))) {
      String name = node.text("name");
      results.add(
          Topic.SETTINGS.failure(
              name + " has refused its changed settings file: " + faults.getFirst(),
              (node.flag("self") ? "Correct the file" : "Correct the file there")
                  + "; 'starling check' lists every fault."));
      reported.add(List.of(Topic.SETTINGS, name));
    }
  }

  /** The speaker may spell the file's name differently, and cuts a long text. */
  private static boolean isSame(Fault fault, String reported) {
    return reported.contains(":" + fault.line() + ":" + fault.column() + ": " + fault.path());
  }

  private void peer(JsonTree node) {
    String name = node.text("name");
    faults(node, List.of());
    for (Topic topic : PeerResults.TOPICS) {
      if (reported.contains(List.of(topic, name))) {
        continue;
      }
      if (node.flag("member")) {
        member(topic, node);
      } else if (topic == Topic.PEER_PATH && node.text("state").equals("RESTARTING")) {
        results.add(
            topic.warning(
                name + " keeps its IPs within its restart grace, and has no speaker.",
                "Wait for its next speaker. After a crash, read the log there."));
      } else if (topic == Topic.PEER_PATH && !reported.contains(List.of(name))) {
        results.add(
            topic.warning(
                name + " is not in the group.",
                "Start its speaker, or run 'starling doctor' there."));
      } else {
        results.skip(topic, "Not in the group", name);
      }
    }
  }

  private void member(Topic topic, JsonTree node) {
    String name = node.text("name");
    JsonTree report = node.object("report");
    if (topic == Topic.PEER_PATH) {
      path(node);
    } else if (topic == Topic.PEER_KEY) {
      key(name, node.text("key"));
    } else if (!node.has("report")) {
      results.skip(topic, node.flag("reports") ? "No report yet" : "Too old to report", name);
    } else if (topic == Topic.SETTINGS) {
      settings(name, report.object("settings").object("values"));
    } else if (report.has("clockOffsetMillis")) {
      results.clock(name, Math.round(report.number("clockOffsetMillis") / 1_000));
    } else {
      results.skip(topic, "Not measured yet", name);
    }
  }

  /** Membership alone proves nothing, because only a member's observers exchange heartbeats. */
  private void path(JsonTree node) {
    if (node.has("report") || node.has("lastHeardMillis")) {
      results.pass(Topic.PEER_PATH, node.text("name"));
    } else {
      results.skip(Topic.PEER_PATH, "In the group, but not heard directly", node.text("name"));
    }
  }

  private void key(String name, String key) {
    String own = view.self().text("key");
    if (key.isEmpty() || own.isEmpty()) {
      results.skip(Topic.PEER_KEY, "The newest key is not known", name);
    } else if (key.equals(own)) {
      results.pass(Topic.PEER_KEY, name);
    } else {
      results.add(
          Topic.PEER_KEY.warning(
              "The newest key of " + name + " is " + key + ", and this speaker's is " + own + ".",
              "Finish the change of key: give every node the same key file."));
    }
  }

  private void settings(String name, JsonTree theirs) {
    JsonTree ours = view.report().object("settings").object("values");
    List<String> differences =
        ours.names().stream()
            .filter(key -> theirs.has(key) && !theirs.text(key).equals(ours.text(key)))
            .map(key -> key + " (" + theirs.text(key) + " there, " + ours.text(key) + " here)")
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
