package dev.starling.kube.deadnode;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.rules.Avoidance;
import dev.starling.kube.deadnode.rules.MarkerStatus;
import dev.starling.kube.deadnode.rules.RedrawTrials;
import dev.starling.settings.config.Variables;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeadNodeProblemsTest {
  @Test
  void theRemedyNamesTheReleasedRoleUnlessTheChartOverridesTheName() {
    assertThat(remedy(Map.of(), false))
        .contains(
            "rolebinding starling-speaker-dead-nodes --clusterrole=starling-speaker-dead-nodes");
    assertThat(remedy(Map.of("STARLING_DAEMON_SET", "edge"), false))
        .contains("--clusterrole=edge-dead-nodes --serviceaccount=home:edge");
  }

  @Test
  void theRemedyForAllServicesBindsTheRoleEverywhere() {
    assertThat(remedy(Map.of(), true))
        .contains("dead-nodes-all", "create clusterrolebinding starling-speaker-dead-nodes");
  }

  @Test
  void theRemedyForAFirewallIsOfTheBlockedFamily() {
    var trials = new RedrawTrials();
    assertThat(DeadNodeProblems.ofFirewall(trials)).isEmpty();
    var pod = ServiceIp.of("fd00::1");
    trials.tested(new RedrawTrials.Trial(List.of(pod), pod, 80), false, 0);

    assertThat(DeadNodeProblems.ofFirewall(trials).orElseThrow().remedy())
        .startsWith("Run 'ip6tables -A FORWARD -i lo -m conntrack --ctstate DNAT -j ACCEPT' at");
  }

  @Test
  void aServiceThatHintsConfineIsNamed() {
    var avoided = Map.of(ServiceIp.of("10.0.1.1"), "n1");
    var rules = new Avoidance.Rules(avoided, Map.of(), Set.of(), Set.of(), List.of("shop/web"));

    assertThat(DeadNodeProblems.avoided(rules, "").orElseThrow().message())
        .contains("Requests for shop/web still go there");
  }

  private static String remedy(Map<String, String> environment, boolean allServices) {
    var status =
        new MarkerStatus(
            Map.of(), Map.of(), 0, Map.of(), Set.of(), List.of("shop"), List.of(), List.of(), "");
    return DeadNodeProblems.of(
            status, List.of(), allServices, "home", new Variables(environment).daemonSet())
        .getFirst()
        .remedy();
  }
}
