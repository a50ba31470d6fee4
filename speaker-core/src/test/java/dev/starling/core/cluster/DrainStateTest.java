package dev.starling.core.cluster;

import static dev.starling.core.Cast.MILLI_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Note;
import dev.starling.core.step.time.Instants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrainStateTest {
  private static final String WHY = "CORDONED";

  private final DrainState drainState = new DrainState();

  @Test
  void configuredDrainBeginsAndEndsWithoutLeaving() {
    drainState.update(WHY, 0);
    assertThat(drainState.isDraining()).isTrue();
    assertThat(drainState.describe()).isEqualTo("CORDONED; handing over");
    assertThat(drainState.handedOver(2, 1, 180 * MILLI_NANOS))
        .containsExactly(new Note.DrainFinished(2, 1, 180));
    assertThat(drainState.handedOver(0, 0, 200 * MILLI_NANOS)).isEmpty();
    assertThat(drainState.describe()).isEqualTo("CORDONED; drained");
    assertThat(drainState.leaveIfDue(true, 60_000 * MILLI_NANOS)).isFalse();
    assertThat(drainState.deadlineNanos()).isEqualTo(Instants.NEVER);
    drainState.update("", 300 * MILLI_NANOS);
    assertThat(drainState.isDraining()).isFalse();
  }

  @Test
  void secondDrainIsTimedOnItsOwn() {
    drainState.update(WHY, 0);
    drainState.handedOver(0, 0, MILLI_NANOS);
    drainState.update("", 100 * MILLI_NANOS);
    drainState.update(WHY, 200 * MILLI_NANOS);
    assertThat(drainState.describe()).isEqualTo("CORDONED; handing over");
    drainState.update(WHY, 250 * MILLI_NANOS);
    assertThat(drainState.handedOver(0, 0, 300 * MILLI_NANOS))
        .containsExactly(new Note.DrainFinished(0, 0, 100));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -50_000_000, Long.MAX_VALUE - 50_000_000})
  void whoeverLeavesLingersForTheOthers(long start) {
    drainState.leave();
    drainState.update("", start);
    assertThat(drainState.isDraining()).isTrue();
    assertThat(drainState.leaveIfDue(false, start)).as("not handed over yet").isFalse();
    drainState.handedOver(0, 0, start);
    assertThat(drainState.leaveIfDue(false, start)).isFalse();
    assertThat(drainState.deadlineNanos()).isEqualTo(start + 100 * MILLI_NANOS);
    assertThat(drainState.leaveIfDue(false, start + 100 * MILLI_NANOS - 1)).isFalse();
    assertThat(drainState.leaveIfDue(false, start + 100 * MILLI_NANOS)).isTrue();
    assertThat(drainState.hasLeft()).isTrue();
    assertThat(drainState.leaveIfDue(false, start + 200 * MILLI_NANOS)).as("said once").isFalse();
    assertThat(drainState.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void oneWhoIsAloneLeavesAtOnce() {
    drainState.leave();
    drainState.update("", 0);
    drainState.handedOver(0, 0, 0);
    assertThat(drainState.leaveIfDue(true, 0)).isTrue();
  }

  @Test
  void leavingGoesOnThoughTheConfigurationCallsItsDrainOff() {
    drainState.update(WHY, 0);
    drainState.leave();
    drainState.update("", MILLI_NANOS);
    assertThat(drainState.isDraining()).isTrue();
  }

  @Test
  void leavingWithoutAGroupIsSaidOnce() {
    assertThat(drainState.leaveAtOnce()).isTrue();
    assertThat(drainState.leaveAtOnce()).isFalse();
    assertThat(drainState.hasLeft()).isTrue();
  }
}
