package dev.starling.core.cluster;

import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.member;
import static dev.starling.core.Cast.members;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Description;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalMemberStateTest {
  private static final List<MemberId> OTHERS = members("b", "c");
  private static final Description ON_A = new Description(true, false, setOf("a"));
  private static final Description ON_B = new Description(true, false, setOf("b"));
  private static final Description DRAINING = new Description(true, true, setOf("a"));

  private final LocalMemberState own = new LocalMemberState();

  @Test
  void sameDescriptionIsToldOnce() {
    assertThat(own.describe(Description.UNKNOWN, OTHERS, 0)).isFalse();
    assertThat(own.sequence()).isZero();
    assertThat(own.describe(ON_A, OTHERS, 0)).isTrue();
    assertThat(own.describe(ON_A, OTHERS, 1)).isFalse();
    assertThat(own.sequence()).isEqualTo(1);
    assertThat(own.wanted()).isEqualTo(ON_A);
  }

  @Test
  void whoeverWasLateOnceIsNotMissedInEveryLaterView() {
    own.describe(ON_A, OTHERS, 0);
    own.acknowledged(member("b"), 1);
    own.applyIfAcknowledged(OTHERS, Delays.GAIN_NANOS);
    own.restartAcknowledgements(OTHERS, 2 * Delays.GAIN_NANOS);
    assertThat(own.isAckOverdue()).as("while it has never confirmed").isTrue();

    OTHERS.forEach(other -> own.acknowledged(other, 2));
    own.restartAcknowledgements(OTHERS, 3 * Delays.GAIN_NANOS);
    assertThat(own.isAckOverdue()).isFalse();
  }

  @Test
  void gainWaitsUntilAllHaveConfirmed() {
    own.describe(ON_A, OTHERS, 0);
    assertThat(own.applyIfAcknowledged(OTHERS, 0)).isFalse();
    assertThat(own.effective().settled()).isFalse();
    assertThat(own.effective().usableLinks()).isEmpty();
    own.acknowledged(member("b"), 1);
    assertThat(own.applyIfAcknowledged(OTHERS, MILLI_NANOS)).isFalse();
    assertThat(own.unacknowledged()).isEqualTo(1);
    own.acknowledged(member("c"), 1);
    assertThat(own.applyIfAcknowledged(OTHERS, MILLI_NANOS)).isTrue();
    assertThat(own.effective()).isEqualTo(ON_A);
    assertThat(own.isInEffect()).isTrue();
    assertThat(own.applyIfAcknowledged(OTHERS, 2 * MILLI_NANOS)).isFalse();
    assertThat(own.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -200_000_000, Long.MAX_VALUE - 300_000_000, Long.MIN_VALUE})
  void whoeverDoesNotConfirmAGainIsWaitedForUntilAKernelHasAskedAgain(long start) {
    own.describe(ON_A, OTHERS, start);
    assertThat(own.deadlineNanos()).isEqualTo(start + 250 * MILLI_NANOS);
    assertThat(own.startRepeatIfDue(start + 250 * MILLI_NANOS)).isTrue();
    assertThat(own.applyIfAcknowledged(OTHERS, start + Delays.GAIN_NANOS - 1)).isFalse();
    assertThat(own.applyIfAcknowledged(OTHERS, start + Delays.GAIN_NANOS)).isTrue();
    assertThat(own.unacknowledged()).isEqualTo(2);
  }

  @Test
  void lossIsInEffectBeforeAnybodyHasConfirmed() {
    settledOn(new Description(true, false, setOf("a", "b")));
    own.describe(ON_A, OTHERS, 0);
    assertThat(own.effective()).isEqualTo(ON_A);
    assertThat(own.isInEffect()).isTrue();
    own.describe(new Description(false, false, setOf("a")), OTHERS, 0);
    assertThat(own.effective().settled()).isFalse();
    assertThat(own.effective().usableLinks()).containsExactly("a");
  }

  @Test
  void exchangeOfLinksLosesAtOnceAndGainsLater() {
    settledOn(ON_A);
    own.describe(ON_B, OTHERS, 0);
    assertThat(own.effective()).isEqualTo(new Description(true, false, setOf()));
    confirmAll();
    own.applyIfAcknowledged(OTHERS, 0);
    assertThat(own.effective()).isEqualTo(ON_B);
  }

  @Test
  void drainIsInEffectOnlyWhenTheOthersHaveTakenOver() {
    settledOn(ON_A);
    own.describe(DRAINING, OTHERS, 0);
    assertThat(own.effective()).isEqualTo(ON_A);
    assertThat(own.applyIfAcknowledged(OTHERS, 999 * MILLI_NANOS)).isFalse();
    confirmAll();
    assertThat(own.applyIfAcknowledged(OTHERS, 999 * MILLI_NANOS)).isTrue();
    assertThat(own.effective()).isEqualTo(DRAINING);
  }

  @Test
  void drainWaitsForThoseWhoTakeOver() {
    settledOn(ON_A);
    own.describe(DRAINING, OTHERS, 0);
    own.acknowledged(member("c"), own.sequence());
    assertThat(own.applyIfAcknowledged(members("b"), 0)).isFalse();
    own.acknowledged(member("b"), own.sequence() - 1);
    assertThat(own.applyIfAcknowledged(members("b"), 0)).isFalse();
    assertThat(own.applyIfAcknowledged(members("c"), 0)).isTrue();
    assertThat(own.missedAcks()).isZero();
    assertThat(own.unacknowledged()).isEqualTo(1);
  }

  @Test
  void drainWaitsOneSecondAtMost() {
    settledOn(ON_A);
    own.describe(DRAINING, OTHERS, 0);
    assertThat(own.applyIfAcknowledged(OTHERS, 1000 * MILLI_NANOS - 1)).isFalse();
    assertThat(own.applyIfAcknowledged(OTHERS, 1000 * MILLI_NANOS)).isTrue();
  }

  @Test
  void drainOfOneWhoIsAloneIsInEffectAtOnce() {
    settledOn(ON_A);
    own.describe(DRAINING, List.of(), 0);
    assertThat(own.applyIfAcknowledged(List.of(), 0)).isTrue();
  }

  @Test
  void drainThatIsCalledOffBeforeItWasConfirmedIsAGain() {
    settledOn(ON_A);
    own.describe(DRAINING, OTHERS, 0);
    own.describe(ON_A, OTHERS, MILLI_NANOS);
    assertThat(own.effective()).as("somebody may have taken over").isEqualTo(DRAINING);
    assertThat(own.applyIfAcknowledged(OTHERS, Delays.GAIN_NANOS)).isFalse();
    assertThat(own.applyIfAcknowledged(OTHERS, Delays.GAIN_NANOS + MILLI_NANOS)).isTrue();
    assertThat(own.effective()).isEqualTo(ON_A);
  }

  @Test
  void confirmationOfAnEarlierDescriptionDoesNotCount() {
    own.describe(ON_A, members("b"), 0);
    own.describe(ON_B, members("b"), 1);
    own.acknowledged(member("b"), 1);
    assertThat(own.unacknowledged()).isEqualTo(1);
    own.acknowledged(member("b"), 3);
    own.acknowledged(member("stranger"), 2);
    assertThat(own.unacknowledged()).isEqualTo(1);
    own.acknowledged(member("b"), 2);
    assertThat(own.unacknowledged()).isZero();
  }

  @Test
  void newViewIsToldButOnlyWaitedForWhereSomethingIsOpen() {
    settledOn(ON_A);
    own.restartAcknowledgements(OTHERS, 0);
    assertThat(own.sequence()).isEqualTo(2);
    assertThat(own.unacknowledged()).isEqualTo(2);
    assertThat(own.isInEffect()).isTrue();
    assertThat(own.deadlineNanos()).as("repetition only").isEqualTo(250 * MILLI_NANOS);
    own.startOver();
    own.restartAcknowledgements(OTHERS, 0);
    assertThat(own.effective().settled()).isFalse();
    assertThat(own.applyIfAcknowledged(OTHERS, Delays.GAIN_NANOS - 1)).isFalse();
    assertThat(own.applyIfAcknowledged(OTHERS, Delays.GAIN_NANOS)).isTrue();
  }

  @Test
  void sameIsSaidAgainEverMoreRarelyForTenSeconds() {
    own.describe(ON_A, OTHERS, 0);
    assertThat(own.startRepeatIfDue(249 * MILLI_NANOS)).isFalse();
    List<Long> millis = new ArrayList<>();
    for (long now = 0; now < 60_000 * MILLI_NANOS; now += 10 * MILLI_NANOS) {
      if (own.startRepeatIfDue(now)) {
        millis.add(now / MILLI_NANOS);
      }
    }
    assertThat(millis).hasSize(12).startsWith(250L, 500L, 1_000L, 2_000L).endsWith(10_000L);
    assertThat(own.sequence()).isEqualTo(1);
    own.applyIfAcknowledged(OTHERS, 60_000 * MILLI_NANOS);
    assertThat(own.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void nothingIsRepeatedOnceAllHaveConfirmed() {
    own.describe(ON_A, OTHERS, 0);
    confirmAll();
    assertThat(own.startRepeatIfDue(250 * MILLI_NANOS)).isFalse();
  }

  private void settledOn(Description description) {
    own.describe(description, List.of(), 0);
    own.applyIfAcknowledged(OTHERS, 0);
    assertThat(own.effective()).isEqualTo(description);
  }

  private void confirmAll() {
    OTHERS.forEach(other -> own.acknowledged(other, own.sequence()));
  }
}
