package dev.starling.chaos.history.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.search.Harm;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CalmTest {
  private final MadeUp pair = new MadeUp(Setup.of(2));

  @Test
  void anUntouchedClusterHasNoFinding() {
    assertThat(pair.broken()).isEmpty();
  }

  @Test
  void oneHostAnswersAtTheEnd() {
    assertThat(pair.twoAnswer(Service.DNS, 59, 60).broken())
        .containsExactly(Rule.TWO_ANSWER, Rule.NOT_HEALED);
  }

  @Test
  void theOwnerIsPromotedAtTheEnd() {
    assertThat(pair.release(30, "n1").broken()).containsExactly(Rule.NOT_HEALED);
  }

  @Test
  void everyVerdictIsHealthyAtTheEnd() {
    assertThat(Calm.flaw(pair.verdict("n2", "degraded").seen())).contains("n2 says degraded");
  }

  @Test
  void aSpeakerThatEndsByItselfFailsTheHistory() {
    assertThat(pair.crash("n2 has ended").broken()).containsExactly(Rule.CRASH);
  }

  @Test
  void thePreferredHostGetsItsIpBackAfterOneFailureOrWithoutDamping() {
    assertThat(awayFromPreferred(1, Set.of()).broken()).containsExactly(Rule.NOT_HEALED);
    assertThat(awayFromPreferred(2, Set.of()).broken()).isEmpty();
    assertThat(awayFromPreferred(2, Set.of(Option.NO_DAMPING)).broken())
        .containsExactly(Rule.NOT_HEALED);
  }

  @Test
  void onlyAnOutageThatStaysIsSerious() {
    assertThat(awayFromPreferred(1, Set.of()).harms()).containsExactly(Harm.MILD);
    assertThat(pair.verdict("n2", "degraded").harms()).containsExactly(Harm.MILD);
    assertThat(pair.dead(Service.DNS, 50, 61).harms()).contains(Harm.NOT_HEALED);
  }

  private static MadeUp awayFromPreferred(int failures, Set<Option> options) {
    MadeUp history = new MadeUp(new Setup(2, options, List.of("n1", "n2"), "0s", "0s"));
    for (int i = 1; i <= failures; i++) {
      history.fault(Kind.CABLE, "n1", 10 * i, 10 * i + 2);
    }
    return history.move(Service.WEB, 10.3, "n2");
  }
}
