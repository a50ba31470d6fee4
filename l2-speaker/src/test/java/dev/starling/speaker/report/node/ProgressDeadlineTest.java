package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.SpeakerState;
import dev.starling.core.step.problems.Problem;
import dev.starling.membership.Membership.Activity;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgressDeadlineTest {
  private Activity activity = Activity.NONE;
  private @Nullable SpeakerState state;
  private long now;
  private final ProgressDeadline deadline =
      new ProgressDeadline(() -> activity, () -> state, Duration.ofSeconds(5), () -> now);

  @ParameterizedTest
  @CsvSource({
    "JOINING, , joining the group",
    "MERGING, , merging with another group",
    "NONE, SETTLING, in state SETTLING",
    "NONE, YIELDING, in state YIELDING",
    "NONE, LOCAL_STALL, in state LOCAL_STALL"
  })
  void aWaitIsReportedFromItsDeadlineToItsEnd(
      Activity doing, @Nullable SpeakerState in, String words) {
    assertThat(at(0)).isEmpty();
    assertThat(deadline.isQuiet()).isTrue();
    activity = doing;
    state = in;
    assertThat(deadline.isQuiet()).isFalse();
    assertThat(at(1_000)).isEmpty();
    assertThat(at(1_050)).isEmpty();
    assertThat(at(1_051)).extracting(Problem::cause).containsExactly("speaker_stuck");
    assertThat(deadline.overruns())
        .containsExactly("This speaker has waited for more than 50 s, and is still " + words + ".");
    activity = Activity.NONE;
    state = null;
    assertThat(at(1_052)).isEmpty();
    assertThat(deadline.overruns()).isEmpty();
  }

  @Test
  void goingFromOneWaitToAnotherDoesNotRestartTheTime() {
    for (int second = 0; second <= 50; second++) {
      state = second % 2 == 0 ? SpeakerState.SETTLING : SpeakerState.YIELDING;
      assertThat(at(second)).isEmpty();
    }
    assertThat(at(51)).hasSize(1);
  }

  private List<Problem> at(int second) {
    now = Duration.ofSeconds(second).toNanos();
    return deadline.get();
  }
}
