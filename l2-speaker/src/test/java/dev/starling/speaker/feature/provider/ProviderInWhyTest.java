package dev.starling.speaker.feature.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.report.why.WhySamples;
import dev.starling.status.why.Explanation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** n3 owns the IP, and n1 explains its answer. */
class ProviderInWhyTest {
  @Test
  void aConfirmedRouteAnnouncesTheIp() {
    Explanation.Ip answer = explain("'answering':true,'provider':{'served':true}");

    assertThat(answer.announced()).isTrue();
    assertThat(answer.routedBy()).containsExactly("n3");
    assertThat(answer.sentences().getFirst())
        .isEqualTo("n3 owns 10.0.0.99, and its routeCommand has succeeded.");
  }

  @Test
  void aMissingRouteIsExplainedByTheOwnersProblem() {
    Explanation.Ip answer =
        explain("'provider':{'problem':'It has failed.','remedy':'Repair it.'}");

    assertThat(answer.announced()).isFalse();
    assertThat(answer.routedBy()).isEmpty();
    assertThat(answer.sentences()).containsExactly("It has failed.");
    assertThat(answer.remedies()).containsExactly("Repair it.");
  }

  @Test
  void theRouteStaysWhileTheOwnersSpeakerRestarts() {
    Explanation.Ip answer = explain("'graceMillis':5000,'provider':{'served':false}");

    assertThat(answer.announced()).isTrue();
    assertThat(answer.sentences().getFirst())
        .isEqualTo("n3 keeps 10.0.0.99 and the provider's route while its speaker restarts.");
  }

  private static Explanation.Ip explain(String fields) {
    String peer =
        "{'services':[{'name':'far'}],'ips':[{'ip':'10.0.0.99','elected':true,'owner':'n3',%s}]}"
            .formatted(fields);
    return WhySamples.why("far", WhySamples.state(List.of()), Map.of("n3", peer)).ips().getFirst();
  }
}
