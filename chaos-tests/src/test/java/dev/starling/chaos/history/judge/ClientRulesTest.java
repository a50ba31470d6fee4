package dev.starling.chaos.history.judge;

import static dev.starling.histories.script.Step.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.search.Harm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ClientRulesTest {
  private final MadeUp three = new MadeUp(Setup.of(3, Option.DB_UNIQUE, Option.WEB_DRAINS));

  @Test
  void oneFailedRequestInACalmTimeIsAFinding() {
    assertThat(three.dead(Service.WEB, 10, 10.05).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void onlyTwoEvictedSpeakersThatWakeAreASideOfAPartition() {
    three.fault(Kind.STALL, "n1", 4, 12).twoAnswer(Service.DNS, 12.1, 12.15);
    assertThat(three.broken()).containsExactly(Rule.TWO_ANSWER);
    assertThat(three.fault(Kind.STALL, "n3", 4, 11.9).broken()).isEmpty();
    assertThat(three.twoAnswer(Service.DB, 12.1, 12.15).broken()).contains(Rule.TWO_ANSWER);
  }

  @Test
  void oneUnansweredQuestionInACalmTimeIsAFinding() {
    assertThat(three.silent(Service.WEB, 10, 10.05).broken()).containsExactly(Rule.NO_ANSWER);
  }

  @ParameterizedTest
  @EnumSource
  void noLatenessExcusesTwoAnswersInACalmTime(Service service) {
    assertThat(three.late(9, 12).twoAnswer(service, 10, 10.05).broken())
        .containsExactly(Rule.TWO_ANSWER);
  }

  @ParameterizedTest
  @CsvSource({
    "POWER, 10.35",
    "CABLE, 10.35",
    "PORT, 10.35",
    "WEB, 10.55",
    "FIREWALL, 14.05",
    "STOP, 10",
    "DRAIN, 10",
    "STALL, 10",
    "RESTART, 10",
    "CRASH, 10",
    "DB, 10"
  })
  void aFaultOfTheOwnerExcusesOnlyItsOwnTime(Kind kind, double until) {
    three.fault(kind, "n1", 10, 14);

    assertThat(three.dead(Service.WEB, 10, until).broken()).isEmpty();
    assertThat(three.dead(Service.WEB, 10, until + 0.1).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void aFaultOfAnotherHostStartsNoOutage() {
    assertThat(three.fault(Kind.POWER, "n2", 10, 14).dead(Service.WEB, 10, 10.05).broken())
        .containsExactly(Rule.OUTAGE);
  }

  @Test
  void onlyLatenessDuringAFailoverProlongsIt() {
    three.fault(Kind.POWER, "n1", 10, 14).dead(Service.DNS, 10, 10.75);

    assertThat(three.late(5, 8).broken()).containsExactly(Rule.OUTAGE);
    assertThat(three.late(10.1, 10.6).broken()).isEmpty();
    assertThat(three.excuses()).containsIgnoringWhitespaces("3 0.80 s 0.50 s outage in a failover");
  }

  @Test
  void leasesReturnLateOnlyAfterAPauseWithoutAWitness() {
    three.fault(Kind.SWITCH, ALL, 10, 10.3).silent(Service.DNS, 10, 10.75);
    assertThat(three.broken()).containsExactly(Rule.NO_ANSWER);
    assertThat(three.fault(Kind.ROUTER, ALL, 7, 9.9).broken()).isEmpty();
    assertThat(three.silent(Service.DNS, 10, 11).broken()).containsExactly(Rule.NO_ANSWER);
  }

  @Test
  void aPairsOwnerGoesOnAloneIfItsPeerIsStalledAfterAPause() {
    MadeUp pair =
        new MadeUp(Setup.of(2)).fault(Kind.SWITCH, ALL, 10, 10.5).silent(Service.DNS, 10, 10.85);

    assertThat(pair.broken()).containsExactly(Rule.NO_ANSWER);
    assertThat(pair.fault(Kind.STALL, "n2", 10.45, 12).broken()).isEmpty();
    assertThat(pair.silent(Service.DNS, 10, 11).broken()).containsExactly(Rule.NO_ANSWER);
  }

  @Test
  void aStopBesideAStallExcusesNoSecondsBesideAFitHost() {
    three.fault(Kind.STALL, "n2", 10, 14.4).fault(Kind.STOP, "n1", 10.1, 16);

    assertThat(three.dead(Service.DNS, 11.7, 14.8).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void aLoneSuccessorNeedsItsRouterAndItsApplication() {
    for (Kind kind : List.of(Kind.ROUTER, Kind.WEB)) {
      MadeUp pair =
          new MadeUp(Setup.of(2)).fault(Kind.POWER, "n1", 10, 20).dead(Service.WEB, 10, 20);

      assertThat(pair.broken()).containsExactly(Rule.OUTAGE);
      assertThat(pair.fault(kind, kind == Kind.WEB ? "n2" : ALL, 10, 20).broken()).isEmpty();
    }
  }

  @Test
  void aPairsOwnerThatFailsDuringAFirewallReloadHasAShortHeadStart() {
    MadeUp pair =
        new MadeUp(Setup.of(2)).fault(Kind.CABLE, "n1", 10, 14).dead(Service.DNS, 10.1, 10.8);

    assertThat(pair.broken()).containsExactly(Rule.OUTAGE);
    assertThat(pair.fault(Kind.FIREWALL, "n2", 9.5, 10.02).broken()).isEmpty();
    assertThat(pair.dead(Service.DNS, 10.1, 11).broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void aFirewallReloadDelaysOnlyARecoveryThatItInterrupts() {
    for (double recovered : List.of(6.5, 7.9)) {
      MadeUp pair =
          new MadeUp(Setup.of(2))
              .fault(Kind.WEB, "n2", 4, recovered)
              .fault(Kind.FIREWALL, "n2", 8.4, 9.5)
              .fault(Kind.PORT, "n1", 10, 14)
              .dead(Service.WEB, 10, 11);

      assertThat(pair.broken().isEmpty()).isEqualTo(recovered > 7);
    }
  }

  @Test
  void aPartitionThatHealsExcusesTwoAnswersUnlessTheIpIsUnique() {
    three.fault(Kind.PORT, "n1", 10, 14);

    assertThat(three.twoAnswer(Service.WEB, 14, 14.05).broken()).isEmpty();
    assertThat(three.twoAnswer(Service.DB, 14, 14.05).broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void twoAnswersAreSeriousOnlyForAUniqueIp() {
    assertThat(three.twoAnswer(Service.WEB, 14, 15).harms()).containsExactly(Harm.MILD);
    assertThat(three.twoAnswer(Service.DB, 14, 15).harms()).contains(Harm.TWO_OWNERS);
  }

  @Test
  void aDrainExcusesTwoAnswersOnlyForAMoment() {
    three.fault(Kind.DRAIN, "n1", 10, 14);

    assertThat(three.twoAnswer(Service.DB, 10, 10.05).broken()).isEmpty();
    assertThat(three.twoAnswer(Service.DB, 10, 10.15).broken()).containsExactly(Rule.TWO_ANSWER);
  }

  @Test
  void onlyAUniqueIpNeedsAMajority() {
    three.fault(Kind.STOP, "n2", 10, 20).fault(Kind.POWER, "n3", 10, 20);

    assertThat(three.dead(Service.DB, 10, 21).broken()).isEmpty();
    assertThat(three.dead(Service.DNS, 10, 21).broken()).containsExactly(Rule.OUTAGE);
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
