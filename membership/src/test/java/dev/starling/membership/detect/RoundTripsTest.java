package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTripsTest {
  private static final long MS = 1_000_000;

  private final RoundTrips trips = new RoundTrips(DetectorSettings.standard(), 1, true);

  @Test
  void whatOnePauseHasHeldUpIsForgottenWithTheFirstAnswerInTime() {
    askEachInterval(4);
    trips.answered(1, 160 * MS);
    trips.answered(2, 160 * MS);
    assertThat(trips.isPrompt()).isFalse();
    assertThat(trips.isWindowFull(200 * MS)).as("the next answers may be lost").isFalse();

    trips.answered(3, 160 * MS);

    assertThat(trips.isPrompt()).isTrue();
  }

  @Test
  void aStandingQueueGetsOneProbeInATimeoutUntilTheLastIsAnswered() {
    askEachInterval(4);
    trips.answered(1, 160 * MS);
    trips.answered(2, 220 * MS);

    assertThat(trips.delayNanos()).isEqualTo(170 * MS);
    assertThat(trips.isWindowFull(349 * MS)).isTrue();
    assertThat(trips.isWindowFull(350 * MS)).isFalse();
    trips.answered(4, 300 * MS);
    assertThat(trips.isWindowFull(300 * MS)).isFalse();
  }

  @Test
  void aPauseOfOursExplainsNoAnswerThatWasLateBeforeIt() {
    askEachInterval(1);
    trips.answered(1, 160 * MS);

    trips.paused(100 * MS, 500 * MS);

    assertThat(trips.isPrompt()).isFalse();
  }

  @Test
  void anAnswerToAProbeThatIsForgottenIsLate() {
    askEachInterval(33);

    trips.answered(1, 1_600 * MS);

    assertThat(trips.delayNanos()).isEqualTo(1_550 * MS);
  }

  private void askEachInterval(int probes) {
    for (int i = 0; i < probes; i++) {
      trips.sent(i + 1L, i * 50L * MS);
    }
  }
}
