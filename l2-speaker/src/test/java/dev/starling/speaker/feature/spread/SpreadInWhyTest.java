package dev.starling.speaker.feature.spread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.report.why.WhySamples;
import dev.starling.status.StatusFeatures;
import dev.starling.status.why.ElectionReasons;
import dev.starling.status.why.Explanation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SpreadInWhyTest {
  @Test
  void theCountsOfIpsExplainTheOwner() {
    String peer =
        "{'services':[{'name':'far'}],'ips':[{'ip':'10.0.0.99','elected':true,'layer2':true,"
            + "'owner':'n3','answering':true,'candidateCount':3,'spread':{'owned':2,'least':1,'most':2}}]}";

    Explanation answer = WhySamples.why("far", WhySamples.state(List.of()), Map.of("n3", peer));

    assertThat(answer.ips().getFirst().sentences())
        .contains(
            "n3 won the election because spread: even gives it 2 of the IPs; the 3 candidates have 1 to 2 each.");
  }

  @Test
  void theWaitForTheSpreadIsExplained() {
    assertThat(ElectionReasons.silence("SPREADING", StatusFeatures.ALL).clause())
        .isEqualTo("it is new, and the even spread is choosing its owner");
  }
}
