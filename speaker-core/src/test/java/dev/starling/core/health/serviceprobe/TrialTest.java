package dev.starling.core.health.serviceprobe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.serviceprobe.Observation.Listening;
import dev.starling.core.health.serviceprobe.Observation.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialTest {
  private static final long SECOND = 1_000_000_000L;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
      a closed port,               true 0 0 ALL,     true 16 16 ALL,   false, true
      a standby's closed port,     false 0 0 ALL,    true 16 16 ALL,   false, true
      the owner's closed port,     true 0 0 ALL,     false 0 16 ALL,   false, true
      a standby's wrong address,   false 0 16 OTHER, true 16 16 ALL,   false, true
      only probes are refused,     true 0 0 ALL,     true 16 16 ALL,   true,  false
      a rate limit under load,     true 3 0 ALL,     true 16 16 ALL,   true,  false
      a full accept queue,         true 0 0 BUSY,    true 16 16 ALL,   false, false
      a server with a check stops, true 0 0 NOT,     true 16 16 ALL,   false, false
      a port open only at the IP,  false 0 0 ALL,    true 16 0 ALL,    false, false
      a port open only at nodes,   true 0 16 ALL,    false 0 16 ALL,   false, false
      a server binds each address, false 0 16 OTHER, true 16 0 THE,    false, false
      a server bound in advance,   false 0 0 THE,    true 16 16 ALL,   false, false
      only the local Pod answers,  true 5 0 UNKNOWN, true 16 0 UNKNOWN, true, true
      """)
  void onlyADifferenceThatClientsWouldFeelFails(
      String what, String own, String partner, boolean clients, boolean fails) {
    var seen =
        new Observation(
            replies(own),
            replies(partner),
            clients ? Observation.Clients.ACCEPTED : Observation.Clients.NONE);
    var trial = new Trial(ServiceProbePace.KUBERNETES);
    for (int round = 0; round < 4; round++) {
      assertThat(trial.hasFailed()).isFalse();
      trial.record(
          seen.score(
              new ServiceProbePlan.Target(
                  "web", null, true, /* guessed= */ false, ServiceProbePlan.Pods.NONE),
              true),
          round * SECOND);
    }
    assertThat(trial.hasFailed()).as(what).isEqualTo(fails);
  }

  @Test
  void aBusyPodOfALocalServiceIsNoEvidence() {
    var seen =
        new Observation(
            replies("true 5 0 UNKNOWN"),
            replies("true 16 0 UNKNOWN"),
            Observation.Clients.ACCEPTED);
    assertThat(
            seen.score(
                new ServiceProbePlan.Target(
                    "web",
                    Set.of("n1", "n2"),
                    false,
                    /* guessed= */ false,
                    ServiceProbePlan.Pods.NONE),
                true))
        .isNull();
  }

  private static Replies replies(String text) {
    String[] words = text.split(" ", -1);
    Listening way =
        Stream.of(Listening.values())
            .filter(it -> it.name().matches("(ON_)?" + words[3] + ".*"))
            .findFirst()
            .orElseThrow();
    return new Replies(
        Boolean.parseBoolean(words[0]),
        way,
        Integer.parseInt(words[1]),
        Integer.parseInt(words[2]));
  }

  @Test
  void aBrokenPodOnEqualNodesFailsNoneInADay() {
    var random = new SplittableRandom(1);
    var trial = new Trial(ServiceProbePace.KUBERNETES);
    for (int second = 0; second < 86_400; second++) {
      int own = (int) random.ints(Trial.COUNT, 0, 3).filter(it -> it > 0).count();
      int partner = (int) random.ints(Trial.COUNT, 0, 3).filter(it -> it > 0).count();
      trial.record(new Trial.Score(own, partner), second * SECOND);
      assertThat(trial.hasFailed()).isFalse();
    }
  }

  @Test
  void eachRelapseKeepsTheNodeOutForLonger() {
    var trial = new Trial(ServiceProbePace.KUBERNETES);
    List<Long> seconds = new ArrayList<>();
    long now = 0;
    while (seconds.size() < 4) {
      while (!trial.hasFailed()) {
        trial.record(new Trial.Score(0, Trial.COUNT), ++now * SECOND);
      }
      long failed = now;
      while (trial.hasFailed()) {
        trial.record(Trial.Score.PASSED, ++now * SECOND);
      }
      seconds.add(now - failed);
    }
    assertThat(seconds).containsExactly(2L, 10L, 20L, 40L);
  }
}
