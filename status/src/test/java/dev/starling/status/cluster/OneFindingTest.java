package dev.starling.status.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.restart.Grace;
import dev.starling.core.step.problems.Problem;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One cause is one finding, which marks only the node at fault. The asked node is n1. */
class OneFindingTest {
  private LargeCluster cluster = new LargeCluster(3, 1);

  /** Each problem is a cause, and after a space its peer. */
  private void reports(String node, String... problems) {
    cluster.report(node, Map.of("problems", problemsOf(node, problems)));
  }

  private static List<Problem> problemsOf(String node, String... problems) {
    return Arrays.stream(problems)
        .map(it -> (it + " ").split(" ", -1))
        .map(it -> new Problem(it[0], it[1], it[0] + " of " + it[1] + ".", "Ask " + node + "."))
        .toList();
  }

  private List<String> findings() {
    return cluster.cluster().verdict().findings().stream()
        .map(it -> it.cause() + it.nodes())
        .toList();
  }

  private Verdict.Finding first() {
    return cluster.cluster().verdict().findings().getFirst();
  }

  @Test
  void fqIsNotBlamedOnTheFirewall() {
    reports("n1", "connections_output_filtered", "connections_qdisc_fq");
    reports("n2", "connections_path_failed n1");
    assertThat(findings()).containsExactly("connections_qdisc_fq[n1]");
  }

  @Test
  void aDeadNodeIsOneFindingWithTheAskedSpeakersRemedy() {
    cluster = new LargeCluster(4, 5, 1);
    for (String node : List.of("n1", "n2", "n3", "n4")) {
      reports(node, "peer_silent n5", "connections_peer_unable n5");
    }
    assertThat(findings()).containsExactly("node_down[n5]");
    assertThat(first().message()).isEqualTo("n5 is not in the cluster. peer_silent of n5.");
    assertThat(first().remedy()).isEqualTo("Ask n1.");
    assertThat(cluster.cluster().nodes().get(1).reported().problems()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"balance_node_idle", "balance_no_return_route"})
  void aMissingShareIsOneFindingAlsoIfTheNodeReportsItItself(String cause) {
    reports("n1", cause + " n2");
    assertThat(findings()).containsExactly(cause + "[n2]");

    reports("n2", cause + " n2");
    reports("n3", cause + " n2");
    assertThat(findings()).containsExactly(cause + "[n2]");
  }

  @Test
  void aMemberThatIsTooOldIsTheOneFindingOfThoseThatStandAside() {
    for (String node : List.of("n1", "n3")) {
      cluster.report(
          node,
          Map.of(
              "state",
              "DRAINING",
              "why",
              "a member is too old; drained",
              "problems",
              problemsOf(node, "member_too_old n2")));
    }

    assertThat(findings()).containsExactly("member_too_old[n2]");
  }

  @Test
  void aNodeWithoutBalanceAlsoLacksItsDrain() {
    reports(
        "n1", "balance_node_idle n2", "connections_peer_unable n2", "connections_drain_differs n2");

    assertThat(findings()).containsExactly("balance_node_idle[n2]");
  }

  @Test
  void theLossOfAQuorumIsNoSecondFinding() {
    cluster = new LargeCluster(1, 2, 0);
    reports("n1", "peer_silent n2");
    assertThat(findings()).containsExactly("node_down[n2]");
    assertThat(first().message()).contains("no quorum");

    cluster.graces = List.of(new Grace("n2", true, 0, new TreeMap<>(), Set.of()));
    assertThat(findings()).containsExactly("node_restarting[n2]");

    cluster = new LargeCluster(1, 3, 0);
    reports("n1", "peer_silent n2", "peer_silent n3");
    assertThat(findings()).containsExactly("no_quorum[n2, n3]");
  }

  @Test
  void aStartingSpeakerNamesOnlyThePeersThatStaySilent() {
    cluster = new LargeCluster(0, 3, 1);
    reports("n1", "peer_silent n3");
    assertThat(findings()).containsExactly("node_settling[n1]", "node_down[n3]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key_mismatch", "cluster_mismatch", "clock_offset"})
  void theNodeThatDiffersIsMarkedFromBothSides(String cause) {
    cluster = new LargeCluster(2, 3, 1);
    reports("n1", cause + " n3");
    reports("n2", cause + " n3");
    assertThat(findings()).containsExactly(cause + "[n3]");
    assertThat(first().message()).isEqualTo("n1 reports: " + cause + " of n3.");

    cluster = new LargeCluster(1, 3, 0);
    reports("n1", cause + " n2", cause + " n3");
    assertThat(findings()).containsExactly(cause + "[n1]");
    assertThat(first().message()).isEqualTo(cause + " of n2. The same holds for n3.");
  }

  @Test
  void twoCausesStayTwoFindings() {
    cluster = new LargeCluster(3, 5, 1);
    reports("n1", "key_mismatch n4", "peer_silent n5");
    reports("n2", "peer_silent n4", "peer_silent n5");
    assertThat(findings()).containsExactly("node_down[n5]", "key_mismatch[n4]");
  }

  @Test
  void aHostWithoutACableBlamesNoPeer() {
    cluster = new LargeCluster(1, 3, 0);
    cluster.report(
        "n1",
        Map.of("state", "ISOLATED", "problems", problemsOf("n1", "bind_link_down", "link_silent")));
    assertThat(findings()).containsExactly("bind_link_down[n1]");
  }

  @Test
  void aFileThatDiffersMarksItsHostAndInAPairBoth() {
    reports("n1", "settings_differ n3", "placement_differs n3");
    reports("n2", "settings_differ n3", "placement_differs n3");
    reports("n3", "settings_differ n1", "settings_differ n2", "placement_differs n1");
    assertThat(findings()).containsExactly("settings_differ[n3]");

    cluster = new LargeCluster(2, 1);
    reports("n1", "settings_differ n2");
    reports("n2", "settings_differ n1");
    assertThat(findings()).containsExactly("settings_differ[n1, n2]");

    cluster.report("n2", Map.of("settings", Map.of("faults", List.of("line 3"))));
    assertThat(findings()).containsExactly("settings_refused[n2]");
  }

  @Test
  void aBlockedDirectionMarksItsReceiver() {
    reports("n2", "udp_blocked_inbound n3");
    reports("n3", "udp_blocked_outbound n2");
    assertThat(findings()).containsExactly("udp_blocked_inbound[n2]");
  }

  @Test
  void aNodeThatAloneHasASettingIsNotBlamedForItsPeers() {
    reports("n1", "connections_peer_unable n2", "connections_peer_unable n3");
    reports("n3", "connections_no_nf_tables");
    assertThat(findings())
        .containsExactly("connections_peer_unable[n2]", "connections_no_nf_tables[n3]");
  }

  @Test
  void aConsequenceIsLeftOutOnlyWhereItsCauseIs() {
    cluster.report("n2", Map.of("apiServer", "lost", "problems", problemsOf("n", "plan_stale")));
    cluster.report("n3", Map.of("problems", problemsOf("n", "plan_stale")));
    assertThat(findings()).containsExactly("plan_stale[n3]", "api_server[n2]");
  }

  @Test
  void aFaultOutsideOfTheNodesMarksNone() {
    var witness = Map.of("problems", problemsOf("n", "witness_silent"));
    cluster.report("n1", witness);
    reports("n2", "service_pending", "unexpected_sender 192.0.2.9");
    reports("n3", "unexpected_sender 192.0.2.9");
    assertThat(findings())
        .containsExactly("witness_silent[n1]", "service_pending[]", "unexpected_sender[]");

    cluster.nodes.forEach(node -> cluster.report(node, witness));
    assertThat(findings()).containsExactly("witness_silent[]");
  }

  @Test
  void aCheckThatFailsOnAllMembersFailsEverywhere() {
    var failed = List.of(Map.of("service", "shop/web-0", "name", "db"));
    List.of("n1", "n2")
        .forEach(it -> cluster.report(it, Map.of("checks", Map.of("failed", failed))));
    assertThat(first().message()).isEqualTo("The health check db of shop/web-0 fails.");

    cluster.report("n3", Map.of("checks", Map.of("failed", failed)));
    assertThat(findings()).containsExactly("check_failing[n1, n2, n3]");
    assertThat(first().message()).contains("fails everywhere");
  }

  @Test
  void aServiceIpOnTheLinkOfAnotherNodeIsAFinding() {
    var held = Map.of("reason", "ipOfLink", "count", 1, "first", "10.1.0.1 on eth0");
    cluster.report("n3", Map.of("notAnnounced", List.of(held)));
    assertThat(findings()).containsExactly("not_announced[n3]");
  }

  @Test
  void aNodeWithAnotherLoadBalancerClassIsAFinding() {
    Map.of("n1", "other", "n2", "", "n3", "")
        .forEach(
            (node, classes) -> {
              var values = Map.of("kubernetes.loadBalancerClass", classes);
              cluster.report(node, Map.of("settings", Map.of("values", values)));
            });
    assertThat(findings()).containsExactly("settings_differ[n1]");
  }
}
