package dev.starling.core.cluster;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.link;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.LinkState;
import dev.starling.core.step.links.Uplinks;
import dev.starling.core.step.time.Instants;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IsolationDetectorTest {
  private static final List<LinkState> WITNESSED = List.of(link("eth0", true, true));
  private static final List<LinkState> BARE = List.of(link("eth0", true, false));
  private static final Effect ASK = new Effect.AskWitness("eth0");
  private static final Effect HAIL = new Effect.Hail();

  private final IsolationDetector isolation = new IsolationDetector();

  @ParameterizedTest
  @CsvSource({
    // alone, a pair, one is suspected, one drains, the permit is held, asks
    "true,  false, false, false, true,  true",
    "false, false, false, false, true,  false",
    "false, true,  false, false, true,  false",
    "false, true,  true,  false, true,  true",
    "false, true,  false, true,  true,  true",
    "false, false, true,  false, true,  false",
    "false, false, false, true,  true,  false",
    "false, false, false, false, false, true"
  })
  void witnessIsAskedWhenItsWordMayBeNeeded(
      boolean alone, boolean pair, boolean suspected, boolean drains, boolean held, boolean asks) {
    if (suspected) {
      isolation.suspected(0);
    }
    var group = new IsolationDetector.GroupState(alone, pair, drains, held);
    List<Effect> effects = isolation.update(group, withoutRouter(WITNESSED), _ -> false, 0);
    assertThat(effects).isEqualTo(asks ? List.of(ASK) : List.of());
  }

  @ParameterizedTest
  @CsvSource({
    // the backlog begins, it ends, the last moment at which the speaker may claim
    "100, 600,  950",
    "100, 5000, 1400",
    "360, 5000, 350"
  })
  void aBacklogExcusesASilentWitnessForABoundedTime(int begins, int ends, int last) {
    var alone = new IsolationDetector.GroupState(true, false, false, true);
    isolation.witnessHeard(0);
    isolation.update(alone, withoutRouter(WITNESSED), _ -> false, 0);
    for (int millis = 30; millis < 2_000; millis++) {
      if (millis >= begins && millis <= ends) {
        isolation.fellBehind();
      }
      isolation.update(alone, withoutRouter(WITNESSED), _ -> false, millis * MILLI_NANOS);
      assertThat(isolation.mayClaimAlone()).as("at %d ms", millis).isEqualTo(millis <= last);
    }
  }

  @Test
  void aLoneSpeakerWithoutACarrierIsCutOffAtOnce() {
    isolation.update(alone(), withoutRouter(List.of(link("eth0", false, true))), _ -> false, 0);
    assertThat(isolation.isCutOff()).isTrue();
  }

  @Test
  void foresightEndsASecondAfterTheSuspicion() {
    var pair = new IsolationDetector.GroupState(false, true, false, true);
    isolation.suspected(0);
    assertThat(isolation.update(pair, withoutRouter(WITNESSED), _ -> false, 999 * MILLI_NANOS))
        .containsExactly(ASK);
    assertThat(isolation.update(pair, withoutRouter(WITNESSED), _ -> false, 1100 * MILLI_NANOS))
        .isEmpty();
    assertThat(isolation.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -10_000_000, Long.MAX_VALUE - 20_000_000})
  void oneWhoIsAloneHailsAndWaitsALastCall(long start) {
    isolation.viewInstalled(false);
    assertThat(isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, start))
        .containsExactly(ASK);
    isolation.witnessHeard(start + MILLI_NANOS);
    assertThat(isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, start + MILLI_NANOS))
        .containsExactly(HAIL);
    assertThat(isolation.witnessAnswers()).isTrue();
    assertThat(isolation.mayClaimAlone()).isFalse();
    assertThat(isolation.deadlineNanos()).isEqualTo(start + 31 * MILLI_NANOS);
    assertThat(
            isolation.update(
                alone(), withoutRouter(WITNESSED), _ -> false, start + 31 * MILLI_NANOS))
        .isEmpty();
    assertThat(isolation.mayClaimAlone()).isTrue();
    assertThat(isolation.deadlineNanos()).isEqualTo(start + 100 * MILLI_NANOS);
  }

  @Test
  void afterAFarewellThereIsNobodyToCall() {
    isolation.viewInstalled(true);
    assertThat(isolation.update(alone(), withoutRouter(BARE), _ -> false, 0)).containsExactly(HAIL);
    assertThat(isolation.mayClaimAlone()).isTrue();
  }

  @Test
  void newViewNeedsACallOfItsOwn() {
    isolation.viewInstalled(true);
    isolation.update(alone(), withoutRouter(BARE), _ -> false, 0);
    isolation.viewInstalled(false);
    assertThat(isolation.mayClaimAlone()).isFalse();
    assertThat(isolation.update(alone(), withoutRouter(BARE), _ -> false, MILLI_NANOS))
        .containsExactly(HAIL);
    assertThat(isolation.mayClaimAlone()).isFalse();
  }

  @Test
  void silentWitnessTakesTheAssuranceAway() {
    isolation.viewInstalled(true);
    isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, 0);
    isolation.witnessHeard(MILLI_NANOS);
    isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, MILLI_NANOS);
    assertThat(isolation.mayClaimAlone()).isTrue();
    for (int millis = 100; millis <= 400; millis += 100) {
      isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, millis * MILLI_NANOS);
    }
    assertThat(isolation.mayClaimAlone()).isFalse();
    isolation.witnessHeard(500 * MILLI_NANOS);
    assertThat(isolation.update(alone(), withoutRouter(WITNESSED), _ -> false, 500 * MILLI_NANOS))
        .contains(HAIL);
  }

  private static IsolationDetector.GroupState alone() {
    return new IsolationDetector.GroupState(true, false, false, true);
  }

  private static Uplinks withoutRouter(List<LinkState> links) {
    return new Uplinks(links, /* router= */ false);
  }
}
