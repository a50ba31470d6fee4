package dev.starling.speaker.report.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.problems.Problem;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OwnCardFilterTest {
  @Test
  void aSecondCardOfThisHostIsNoOtherMachine() {
    var own = new Problem("address_conflict", "02:00:00:00:00:01", "", "");
    var other = new Problem("address_conflict", "02:00:00:00:00:99", "", "");
    var unrelated = new Problem("link_dead", "", "", "");
    var filter = new OwnCardFilter(() -> List.of(own, other, unrelated), () -> Set.of(own.peer()));
    assertThat(filter.get()).containsExactly(other, unrelated);
  }
}
