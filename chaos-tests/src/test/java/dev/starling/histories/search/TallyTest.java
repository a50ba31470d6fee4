package dev.starling.histories.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TallyTest {
  private static final Violation MILD = new Violation(Harm.MILD, "outage", "");

  @ParameterizedTest
  @CsvSource({
    "100, 1, false",
    "100, 10, false",
    "100, 11, true",
    "4000, 10, false",
    "4000, 11, true",
    "8000, 20, false",
    "8000, 21, true"
  })
  void mildFindingsFailOnlyAboveTenInFourThousand(int histories, int mild, boolean fails) {
    assertThat(new Tally(histories, mild, 0).fails()).isEqualTo(fails);
  }

  @ParameterizedTest
  @EnumSource(names = "MILD", mode = EnumSource.Mode.EXCLUDE)
  void oneSeriousFindingFailsAlsoAfterAMildOne(Harm harm) {
    List<Violation> found = List.of(MILD, new Violation(harm, "rule", ""));

    assertThat(new Tally(100_000, 0, 0).plus(found).fails()).isTrue();
    assertThat(Violation.worst(found)).contains(found.getLast());
  }

  @Test
  void aHistoryCountsOnce() {
    assertThat(Tally.EMPTY.plus(List.of(MILD, MILD)).plus(List.of())).isEqualTo(new Tally(2, 1, 0));
  }
}
