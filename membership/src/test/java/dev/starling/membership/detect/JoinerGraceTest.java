package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new speaker may be slow to reply, unless it may be the reason for a lost lease. */
class JoinerGraceTest {
  private static final long MILLI_NANOS = 1_000_000;
  private static final MemberId JOINER = MemberId.of("n5", 1);

  @ParameterizedTest
  @CsvSource({"50, 200, -1, true", "50, 200, 0, false", "250, 900, 0, false"})
  void aLapseOfTheLeaseEndsTheGrace(
      int intervalMillis, int timeoutMillis, int lapseMillis, boolean kept) {
    var subjects =
        new Subjects(
            DetectorSettings.of(
                Duration.ofMillis(intervalMillis), Duration.ofMillis(timeoutMillis), 4));
    subjects.grace(3_000 * MILLI_NANOS);
    subjects.observe(new TreeSet<>(List.of(JOINER)), List.of(JOINER), 0);
    subjects.markJoiners(List.of(JOINER), List.of());

    subjects.reviewJoiners(5, 10 * MILLI_NANOS, (10 + lapseMillis) * MILLI_NANOS);

    assertThat(subjects.hasGrace(Objects.requireNonNull(subjects.get(JOINER)))).isEqualTo(kept);
  }
}
