package dev.starling.core.cluster;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.link;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.LinkState;
import dev.starling.core.step.links.Uplinks;
import dev.starling.core.step.time.Instants;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WitnessMonitorTest {
  private static final List<LinkState> WITNESSED = List.of(link("eth0", true, true));

  private final WitnessMonitor witness = new WitnessMonitor();

  @Test
  void nobodyIsAskedWhileNobodyWantsToKnow() {
    assertThat(witness.update(false, withoutRouter(WITNESSED), _ -> false, 0)).isEmpty();
    assertThat(witness.answers()).isFalse();
    assertThat(witness.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -150_000_000, Long.MAX_VALUE - 120_000_000})
  void questionsAreATenthOfASecondApart(long start) {
    assertThat(witness.update(true, withoutRouter(WITNESSED), _ -> false, start))
        .containsExactly("eth0");
    assertThat(witness.deadlineNanos()).isEqualTo(start + 100 * MILLI_NANOS);
    assertThat(witness.update(true, withoutRouter(WITNESSED), _ -> false, start + 99 * MILLI_NANOS))
        .isEmpty();
    assertThat(
            witness.update(true, withoutRouter(WITNESSED), _ -> false, start + 100 * MILLI_NANOS))
        .containsExactly("eth0");
    assertThat(
            witness.update(true, withoutRouter(WITNESSED), _ -> false, start + 199 * MILLI_NANOS))
        .isEmpty();
  }

  @Test
  void onlyUsableLinksWithAWitnessAreAsked() {
    List<LinkState> links =
        List.of(link("a", true, false), link("b", true, true), link("c", false, true));
    assertThat(witness.update(true, withoutRouter(links), _ -> false, 0)).containsExactly("b");
  }

  @Test
  void answerCountsForAWhile() {
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.heard(20 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 20 * MILLI_NANOS);
    assertThat(witness.answers()).isTrue();
    for (int millis : List.of(100, 200, 300, 370)) {
      witness.update(true, withoutRouter(WITNESSED), _ -> false, millis * MILLI_NANOS);
    }
    assertThat(witness.answers()).isTrue();
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 371 * MILLI_NANOS);
    assertThat(witness.answers()).isFalse();
  }

  @Test
  void aLateLoopNeedsAsManyUnansweredProbes() {
    witness.heard(0);
    for (int millis : List.of(0, 400, 800, 1200)) {
      witness.update(true, withoutRouter(WITNESSED), _ -> false, millis * MILLI_NANOS);
      assertThat(witness.answers()).as("at %d ms", millis).isTrue();
    }
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 1300 * MILLI_NANOS);
    assertThat(witness.answers()).isFalse();
  }

  @Test
  void answerFromBeforeTheQuestionIsForgotten() {
    witness.heard(0);
    witness.update(false, withoutRouter(WITNESSED), _ -> false, 10 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 20 * MILLI_NANOS);
    assertThat(witness.answers()).isFalse();
  }

  @Test
  void linkWithoutAWitnessSpeaksForItselfWhileItIsUsable() {
    List<LinkState> links = List.of(link("a", false, true), link("b", true, false));
    witness.update(true, withoutRouter(links), _ -> false, 0);
    assertThat(witness.answers()).isTrue();
    witness.update(true, withoutRouter(List.of(link("b", false, false))), _ -> false, 1);
    assertThat(witness.answers()).isFalse();
  }

  @Test
  void answerDoesNotCountOnceNoLinkIsUsable() {
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.heard(0);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.update(
        true, withoutRouter(List.of(link("eth0", false, true))), _ -> false, MILLI_NANOS);
    assertThat(witness.answers()).isFalse();
  }

  @Test
  void firstAnswerMayTakeAWhileBeforeItIsASilence() {
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 150 * MILLI_NANOS);
    witness.heard(150 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 150 * MILLI_NANOS);
    assertThat(witness.answers()).isTrue();
  }

  @Test
  void silenceIsForgottenWithTheQuestion() {
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 500 * MILLI_NANOS);
    witness.update(false, withoutRouter(WITNESSED), _ -> false, 600 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 10_000 * MILLI_NANOS);
    witness.heard(10_001 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 10_001 * MILLI_NANOS);
    assertThat(witness.answers()).isTrue();
  }

  @Test
  void aDiscardedReplyDoesNotCountWhenItIsReadLater() {
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 0);
    witness.discardUntil(10 * MILLI_NANOS, 50 * MILLI_NANOS);
    witness.heard(5 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 60 * MILLI_NANOS);
    assertThat(witness.answers()).isFalse();
    witness.heard(11 * MILLI_NANOS);
    witness.update(true, withoutRouter(WITNESSED), _ -> false, 70 * MILLI_NANOS);
    assertThat(witness.answers()).isTrue();
  }

  private static Uplinks withoutRouter(List<LinkState> links) {
    return new Uplinks(links, /* router= */ false);
  }
}
