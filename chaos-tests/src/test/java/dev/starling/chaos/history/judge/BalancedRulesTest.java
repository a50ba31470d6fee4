package dev.starling.chaos.history.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalancedRulesTest {
  private static final List<String> WITHOUT_N3 = List.of("n1", "n2", "");

  private final MadeUp three = new MadeUp(Setup.of(3, Option.WEB_BALANCED));

  @Test
  void onlyAnotherAnsweringHostIsAMove() {
    assertThat(three.broken()).isEmpty();
    assertThat(three.twoAnswer(Service.WEB, 10, 12).broken()).containsExactly(Rule.TWO_ANSWER);
    three.answer(Service.WEB, 0, "n1");
    assertThat(three.answer(Service.WEB, 20, "n2").broken()).containsExactly(Rule.NEEDLESS_MOVE);
    assertThat(three.fault(Kind.CABLE, "n1", 19.8, 23).broken()).isEmpty();
  }

  @Test
  void aConnectionMayBreakOnlyByAFaultOfItsOwnHost() {
    three.fault(Kind.POWER, "n1", 10, 15).broken("n1", 5, 12);
    assertThat(three.broken()).isEmpty();
    assertThat(three.broken("n2", 5, 12).broken()).containsExactly(Rule.BROKEN_CONNECTION);
  }

  @Test
  void aDeadHostKeepsItsShareOnlyForAFailover() {
    three.fault(Kind.POWER, "n3", 10, 17);
    assertThat(three.share(10, 10.3, WITHOUT_N3).broken()).isEmpty();
    assertThat(three.share(10, 10.6, WITHOUT_N3).broken()).containsExactly(Rule.LOST_SHARE);
  }

  @Test
  void aSecondFaultStartsASecondFailover() {
    three.fault(Kind.POWER, "n3", 10, 17).fault(Kind.CABLE, "n2", 10.3, 17);
    assertThat(three.share(10, 10.6, WITHOUT_N3).broken()).isEmpty();
  }

  @Test
  void everyHostServesAtTheEndAndNoRequestFails() {
    assertThat(three.share(50, 60, List.of("n1", "n2")).broken()).containsExactly(Rule.NOT_HEALED);
    assertThat(three.share(50, 60, List.of("n1", "n2", "n3")).broken()).isEmpty();
    assertThat(three.share(58, 59, WITHOUT_N3).broken())
        .containsExactly(Rule.NOT_HEALED, Rule.LOST_SHARE);
  }
}
