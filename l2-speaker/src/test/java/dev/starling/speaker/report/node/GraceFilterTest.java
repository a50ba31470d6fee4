package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import dev.starling.speaker.Samples;
import java.util.List;
import org.junit.jupiter.api.Test;

class GraceFilterTest {
  @Test
  void onlyTheSilenceOfTheRestartingNodeIsHidden() {
    var restarting = new Problem("peer_silent", "n2", "", "");
    var silent = new Problem("peer_silent", "n3", "", "");
    var key = new Problem("key_mismatch", "n2", "", "");
    var filter =
        new GraceFilter(
            () -> List.of(restarting, silent, key), () -> List.of(Samples.grace("10.0.0.80")));

    assertThat(filter.get()).containsExactly(silent, key);
  }
}
