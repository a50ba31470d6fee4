package dev.starling.kube.deadnode.avoid;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AvoidanceProblemsTest {
  @Test
  void theRemedyForAFirewallIsOfTheBlockedFamily() {
    var trials = new RedrawTrials();
    assertThat(AvoidanceProblems.ofFirewall(trials)).isEmpty();
    var pod = ServiceIp.of("fd00::1");
    trials.tested(new RedrawTrials.Trial(List.of(pod), pod, 80), false, 0);

    assertThat(AvoidanceProblems.ofFirewall(trials).orElseThrow().remedy())
        .startsWith("Run 'ip6tables -A FORWARD -i lo -m conntrack --ctstate DNAT -j ACCEPT' at");
  }

  @Test
  void aServiceThatHintsConfineIsNamed() {
    var avoided = Map.of(ServiceIp.of("10.0.1.1"), "n1");
    var rules = new Avoidance.Rules(avoided, Map.of(), Set.of(), Set.of(), List.of("shop/web"));

    assertThat(AvoidanceProblems.avoided(rules, "").orElseThrow().message())
        .contains("Requests for shop/web still go there");
  }
}
