package dev.starling.chaos.history.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import org.junit.jupiter.api.Test;

class RoundRulesTest {
  private static final double STARVED = 50;

  private final MadeUp five = new MadeUp(Setup.of(5)).round(30, 0);

  @Test
  void loadExcusesNoQuestionWithTwoAnswers() {
    five.round(30, STARVED).fault(Kind.CABLE, "n1", 10, 12).twoAnswer(Service.WEB, 12, 12.05);

    assertThat(five.broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void aDrainAllowsFiveQuestionsWithTwoAnswersInAll() {
    five.fault(Kind.DRAIN, "n1", 10, 12).twoAnswer(Service.WEB, 10, 10.5);

    assertThat(five.broken()).isEmpty();
    assertThat(five.excuses()).containsIgnoringWhitespaces("2 0.50 s 0.00 s two answer in a soak");
    assertThat(five.twoAnswer(Service.WEB, 12, 12.05).broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void aCrashExcusesAMoveAndDuplicatesDoNot() {
    five.fault(Kind.DUPLICATES, "n2+n1", 10, 12).move(Service.WEB, 11, "n2");

    assertThat(five.broken()).containsExactly(Rule.NEEDLESS_MOVE);
    assertThat(five.fault(Kind.CRASH, "n1", 10, 12).broken()).isEmpty();
    assertThat(five.excuses()).containsIgnoringWhitespaces("2 move after a fault");
  }
}
