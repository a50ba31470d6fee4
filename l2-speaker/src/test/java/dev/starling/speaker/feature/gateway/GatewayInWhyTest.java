package dev.starling.speaker.feature.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.gateway.GatewayProblem;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.Samples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.report.why.WhySamples;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.Explanation;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayInWhyTest {
  private static final NodeStatus STATUS =
      new StatusAssembler(Samples.status())
          .problems(
              List.of(
                  new Problem(
                      GatewayProblem.GATEWAY_UNREACHABLE.word(),
                      "",
                      "No link has it.",
                      "Add it.",
                      List.of("10.0.0.80", "10.0.0.81"))))
          .build();

  @Test
  void theNodeThatAnnouncesAnIpWarnsOfItsGateway() {
    Explanation.Ip answer = WhySamples.why(STATUS, ServiceIp.of("10.0.0.80")).ips().getFirst();

    assertThat(answer.sentences())
        .contains("Routed clients may get no reply from n1. No link has it.");
    assertThat(answer.remedies())
        .contains("n1: Correct the gateway; starling status there has the remedy.");
  }

  @Test
  void aPeerHearsOfTheFaultOnlyForAnIpThatTheNodeAnnounces() {
    assertThat(WhySamples.answerToPeer("web", STATUS))
        .contains("\"gatewayFault\":\"No link has it.\"");
    assertThat(WhySamples.answerToPeer("mail", STATUS)).doesNotContain("gatewayFault");
  }
}
