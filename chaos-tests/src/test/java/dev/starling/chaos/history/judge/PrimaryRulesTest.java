package dev.starling.chaos.history.judge;

import static dev.starling.histories.script.Step.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PrimaryRulesTest {
  private static final List<Rule> NEEDLESS = List.of(Rule.NEEDLESS_PROMOTION, Rule.NEEDLESS_MOVE);

  private final MadeUp three = new MadeUp(Setup.of(3));

  @ParameterizedTest
  @EnumSource(names = {"POWER", "CABLE", "PORT", "DATAGRAMS", "STOP", "STALL", "DRAIN", "DB"})
  void aFaultOfThePrimaryExplainsAPromotion(Kind kind) {
    assertThat(three.fault(kind, "n1", 10, 14).promote(13, "n1", "n2").broken()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"FIREWALL", "CRASH", "RESTART", "STALL", "WEB"})
  void thePrimaryOutlastsThese(Kind kind) {
    assertThat(three.fault(kind, "n1", 10, 12).promote(11, "n1", "n2").broken())
        .isEqualTo(NEEDLESS);
  }

  @ParameterizedTest
  @EnumSource
  void noFaultOfTheStandbysOrOfAllHostsExplainsOne(Kind kind) {
    for (String target : kind.strikesOneHost() ? List.of("n2", "n3") : List.of(ALL)) {
      three.fault(kind, target, 10, 15);
    }

    assertThat(three.promote(14, "n1", "n2").broken()).isEqualTo(NEEDLESS);
  }

  @Test
  void theOwnerOfAPairOutlastsTheLossOfItsDatagrams() {
    MadeUp pair = new MadeUp(Setup.of(2)).fault(Kind.DATAGRAMS, "n1", 10, 17);

    assertThat(pair.promote(14, "n1", "n2").broken()).isEqualTo(NEEDLESS);
  }

  @Test
  void aPairMayRestartTogetherWithoutOne() {
    MadeUp pair =
        new MadeUp(Setup.of(2)).fault(Kind.RESTART, "n2", 9, 13).fault(Kind.RESTART, "n1", 10, 14);

    assertThat(pair.promote(13, "n1", "n2").broken()).isEqualTo(NEEDLESS);
  }

  @ParameterizedTest
  @EnumSource(names = {"CRASH", "RESTART", "STALL"})
  void aShortAbsenceExplainsOneIfNoOtherSpeakerLivedThroughIt(Kind kind) {
    MadeUp pair = new MadeUp(Setup.of(2)).fault(Kind.POWER, "n2", 8, 14).fault(kind, "n1", 12, 14);

    assertThat(pair.promote(14, "n1", "n2").broken()).isEmpty();
  }

  @Test
  void aFaultExpiresOnceThePrimaryHasServedAgain() {
    three.fault(Kind.CABLE, "n1", 10, 11).promote(20, "n1", "n2");

    assertThat(three.broken()).isEqualTo(NEEDLESS);
  }

  @Test
  void itDoesNotExpireWhileNobodyServes() {
    three.fault(Kind.CABLE, "n1", 10, 11).promote(20, "n1", "n2").dead(Service.DB, 10, 20);

    assertThat(three.broken()).containsExactly(Rule.OUTAGE);
  }

  @Test
  void aRecoveredHostMustNotTakeTheDatabaseBack() {
    three.fault(Kind.CABLE, "n1", 10, 14).promote(11, "n1", "n2").promote(15, "n2", "n1");

    assertThat(three.broken()).isEqualTo(NEEDLESS);
  }

  @Test
  void aPromotionThatNoClientNoticesCounts() {
    three.fault(Kind.FIREWALL, "n2", 10, 10.5).claim(10.3, "n2").release(10.7, "n2");

    assertThat(three.broken()).containsExactly(Rule.TWO_PRIMARIES, Rule.NEEDLESS_PROMOTION);
  }

  @ParameterizedTest
  @EnumSource(names = {"CABLE", "PORT", "DATAGRAMS", "DRAIN", "STOP", "DB"})
  void aRunningSpeakerDemotesItsHostBeforeThePromotion(Kind kind) {
    three.fault(kind, "n1", 10, 14).claim(10.5, "n2").move(Service.DB, 10.5, "n2");

    assertThat(three.release(10.55, "n1").broken()).containsExactly(Rule.TWO_PRIMARIES);
  }

  @Test
  void thePrimaryMayResume() {
    assertThat(three.release(10, "n1").claim(12, "n1").claim(20, "n1").broken()).isEmpty();
  }

  @Test
  void fourClaimsInThreeSecondsAreFlapping() {
    assertThat(three.claim(10, "n1").claim(11, "n1").claim(12, "n1").broken()).isEmpty();
    assertThat(three.claim(12.5, "n1").broken()).containsExactly(Rule.FLAPPING);
  }

  @Test
  void aStalledSpeakerAloneExcusesNoSecondPrimary() {
    three.fault(Kind.STALL, "n1", 10, 20).claim(13, "n2").move(Service.DB, 13, "n2");

    assertThat(three.release(20.2, "n1").broken()).containsExactly(Rule.TWO_PRIMARIES);
  }

  @Test
  void twoStayPromotedOnlyWhileOneIsCutOffWithoutItsSpeaker() {
    MadeUp late = new MadeUp(Setup.of(3));
    for (MadeUp each : List.of(three, late)) {
      each.fault(Kind.STALL, "n1", 10, 20).fault(Kind.PORT, "n1", 10, 20);
      each.claim(13, "n2").move(Service.DB, 13, "n2");
    }

    assertThat(three.release(20.2, "n1").broken()).isEmpty();
    assertThat(late.release(20.5, "n1").broken()).containsExactly(Rule.TWO_PRIMARIES);
  }
}
