package dev.starling.kube.deadnode.marks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.deadnode.marks.rules.MarkerStatus;
import dev.starling.settings.config.Variables;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MarkProblemsTest {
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

  private static String remedy(Map<String, String> environment, boolean allServices) {
    var status =
        new MarkerStatus(
            Map.of(), Map.of(), 0, Map.of(), Set.of(), List.of("shop"), List.of(), List.of(), "");
    return MarkProblems.of(
            status, List.of(), allServices, "home", new Variables(environment).daemonSet())
        .getFirst()
        .remedy();
  }
}
