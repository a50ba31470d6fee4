package dev.starling.speaker.feature.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.why.Answerer;
import dev.starling.speaker.report.why.WhySamples;
import dev.starling.status.balance.BalanceReasons;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.Explanation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharesInWhyTest {
  @Test
  void everyMissingShareIsExplained() {
    WhySamples.assertExplained(
        Stream.of(BalanceStatus.LeftOut.values()).map(Enum::name), BalanceReasons::leftOut);
    WhySamples.assertExplained(
        Stream.of(BalanceStatus.Alone.values()).map(Enum::name), BalanceReasons::alone);
  }

  @Test
  void theSharesAreThoseOfTheOwner() {
    String peer =
        "{'services':[{'name':'web'}],'ips':[{'ip':'10.0.0.80','balance':{'groups':[{'weights':{'n3':1}}]}}]}";
    Answerer state = WhySamples.answerer(BalanceSamples.node(), BgpReport.NONE, List.of());
    Explanation.Ip answer = WhySamples.why("web", state, Map.of("n3", peer)).ips().getFirst();

    assertThat(answer.sentences())
        .contains(
            "n1 divides the new flows to 10.0.0.80 (web): n1 25%, n2 75%.",
            "n1 divides the new flows to 10.0.0.80 (dns): n2 100%.",
            "n4 gets no new flows because the probe of the forwarding path has failed.");
    assertThat(answer.remedies()).contains("n4: Read the problem in starling status on the owner.");
    assertThat(answer.nodes().getFirst().text())
        .isEqualTo("a candidate; serves 25% (web) of the new flows");
  }

  @Test
  void anotherOwnerSaysWhyItServesAlone() {
    String peer =
        "{'services':[{'name':'far'}],'ips':[{'ip':'10.0.0.99','elected':true,'layer2':true,"
            + "'owner':'n3','answering':true,"
            + "'balance':{'groups':[{'weights':{'n3':1}}],'alone':'RULES_REFUSED'}}]}";

    assertThat(WhySamples.why("far", WhySamples.state(List.of()), Map.of("n3", peer)).toString())
        .contains("n3 serves alone because its kernel refuses the rules", "n3: Read the problem");
  }

  @Test
  void aPeerGetsTheSharesOnlyIfTheyAreInForceAndFit() {
    Map<String, Integer> many = new HashMap<>();
    IntStream.range(0, 2_000).forEach(i -> many.put("node-" + i, 1));

    assertThat(answerToPeer("web", "10.0.0.80", Map.of("n2", 1))).contains("\"balance\"");
    assertThat(answerToPeer("web", "10.0.0.80", many)).doesNotContain("\"balance\"");
    assertThat(answerToPeer("mail", "10.0.0.81", Map.of("n2", 1))).doesNotContain("\"balance\"");
  }

  private static String answerToPeer(String service, String ip, Map<String, Integer> weights) {
    var shares = BalanceSamples.of(service, weights, Map.of(), null);
    NodeStatus status = BalanceSamples.status(Map.of(ServiceIp.of(ip), shares));
    return WhySamples.answerToPeer(service, status);
  }
}
