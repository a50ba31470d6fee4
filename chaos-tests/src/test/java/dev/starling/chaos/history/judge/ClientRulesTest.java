package dev.starling.chaos.history.judge;

import static dev.starling.chaos.history.script.Step.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.chaos.history.script.Kind;
import dev.starling.chaos.history.script.Service;
import dev.starling.chaos.history.script.Setup;
import dev.starling.chaos.history.script.Setup.Option;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientRulesTest {
  private final MadeUp three = new MadeUp(Setup.of(3, Option.DB_UNIQUE, Option.WEB_DRAINS));

  @Test
  void onlyALongOutageCounts() {
    assertThat(three.dead(Service.WEB, 10, 15).broken()).isEmpty();
    assertThat(three.dead(Service.WEB, 10, 17).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void onlyAUniqueIpNeedsAMajority() {
    three.fault(Kind.STOP, "n2", 10, 20).fault(Kind.POWER, "n3", 10, 20);

    assertThat(three.dead(Service.DB, 10, 21).broken()).isEmpty();
    assertThat(three.dead(Service.DNS, 10, 21).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void aLoneHostNeedsItsRouterAndItsApplication() {
    for (Kind kind : List.of(Kind.ROUTER, Kind.WEB)) {
      MadeUp pair =
          new MadeUp(Setup.of(2)).fault(Kind.POWER, "n2", 10, 20).dead(Service.WEB, 10, 20);

      assertThat(pair.broken()).containsExactly(Rule.OUTAGE);
      assertThat(pair.fault(kind, kind == Kind.WEB ? "n1" : ALL, 10, 20).broken()).isEmpty();
    }
  }

  @Test
  void twoAnswerForAUniqueIpOnlyForAMoment() {
    assertThat(three.twoAnswer(Service.DB, 10, 10.5).twoAnswer(Service.WEB, 10, 12).broken())
        .isEmpty();
    assertThat(three.twoAnswer(Service.DB, 10, 12).broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void twoMustNotKeepAnsweringForAnyIp() {
    assertThat(three.twoAnswer(Service.WEB, 10, 17).broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void aBrokenConnectionIsAFindingUnlessItsHostFailed() {
    three.broken("n1", 5, 12).fault(Kind.PORT, "n1", 10, 10.5);

    assertThat(three.broken()).containsExactly(Rule.BROKEN_CONNECTION);
    assertThat(three.fault(Kind.WEB, "n1", 11, 13).broken()).isEmpty();
  }

  @Test
  void connectionsMayBreakWithoutADrainTime() {
    assertThat(new MadeUp(Setup.of(3)).broken("n1", 5, 12).broken()).isEmpty();
  }
}
