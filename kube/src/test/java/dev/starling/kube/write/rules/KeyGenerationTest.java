package dev.starling.kube.write.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.time.Instants;
import org.junit.jupiter.api.Test;

class KeyGenerationTest {
  private static final long SECOND = 1_000_000_000L;

  private final KeyGeneration generation = new KeyGeneration(0);

  @Test
  void onlyAnExistingEmptySecretIsWritten() {
    assertThat(generation.dueVersion(0)).isNull();
    generation.filled(0);
    assertThat(generation.deadlineNanos()).isEqualTo(Instants.NEVER);
    generation.empty("7", 0);
    assertThat(generation.dueVersion(0)).isEqualTo("7");
    generation.missing();
    assertThat(generation.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void aSecretWithoutAVersionIsNotWrittenUnconditionally() {
    generation.empty("", 0);
    assertThat(generation.dueVersion(SECOND)).isNull();
  }

  @Test
  void aFailedWriteIsRepeatedOnTheSameVersionWithGrowingPauses() {
    generation.empty("7", 0);
    generation.answered("7", new WriteOutcome.Unreachable("timed out"), 0);
    assertThat(generation.deadlineNanos()).isEqualTo(SECOND / 4);
    generation.empty("7", 1);
    assertThat(generation.dueVersion(1)).isNull();
    for (int i = 0; i < 100; i++) {
      generation.answered("7", new WriteOutcome.Forbidden("patch it"), 0);
    }
    assertThat(generation.deadlineNanos()).isEqualTo(10 * SECOND);
    assertThat(generation.dueVersion(10 * SECOND)).isEqualTo("7");
    assertThat(generation.fault()).isEqualTo("the speaker lacks the right to patch it");
    generation.filled(0);
    assertThat(generation.fault()).isNull();
  }

  @Test
  void aServerThatAsksForAPauseGetsAtMostAMinute() {
    generation.empty("7", 0);
    generation.answered("7", new WriteOutcome.Throttled(3_600_000, "busy"), 0);
    assertThat(generation.deadlineNanos()).isEqualTo(60 * SECOND);
  }

  @Test
  void aConflictIsNoFaultAndTheNextEmptyVersionIsWrittenAtOnce() {
    generation.empty("7", 0);
    generation.answered("7", new WriteOutcome.Conflicted("modified"), 0);
    assertThat(generation.fault()).isNull();
    assertThat(generation.dueVersion(SECOND)).isNull();
    generation.empty("8", SECOND);
    generation.answered("7", new WriteOutcome.Unreachable("late"), SECOND);
    assertThat(generation.dueVersion(SECOND)).isEqualTo("8");
  }

  @Test
  void aSecretThatIsEmptiedAgainAndAgainIsFilledEveryTenSeconds() {
    generation.empty("7", 0);
    generation.filled(SECOND);
    generation.empty("9", 2 * SECOND);
    assertThat(generation.deadlineNanos()).isEqualTo(11 * SECOND);
  }
}
