package dev.starling.histories.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Setup.Option;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RandomHistoryTest {
  private final List<History> many =
      LongStream.range(0, 100).mapToObj(seed -> RandomHistory.of(seed, 40)).toList();

  @Test
  void aSeedRepeatsItsHistoryAndALongerOneContinuesIt() {
    History history = RandomHistory.of(7, 40);

    assertThat(history).isEqualTo(many.get(7)).isNotEqualTo(many.get(8));
    assertThat(RandomHistory.of(7, 80).steps().subList(0, history.steps().size()))
        .isEqualTo(history.steps());
  }

  @Test
  void everyFaultAndEveryOptionOccurs() {
    assertThat(many.stream().flatMap(each -> each.steps().stream()).map(Step::kind))
        .contains(Kind.values());
    Stream<History> three =
        LongStream.range(1_000_000, 1_000_003).mapToObj(seed -> RandomHistory.of(seed, 40));
    assertThat(Stream.concat(many.stream(), three).flatMap(each -> each.setup().options().stream()))
        .contains(Option.values());
  }

  @Test
  void itsScriptRepeatsAHistory() {
    for (History history : many) {
      Script read = Script.parse("printed", Script.of(history).text());

      assertThat(read.history(history.name(), history.replay())).isEqualTo(history);
    }
  }

  @Test
  void aPairHasNoUniqueIp() {
    assertThat(many)
        .filteredOn(each -> each.setup().hostCount() == 2)
        .isNotEmpty()
        .noneMatch(each -> each.setup().has(Option.DB_UNIQUE));
  }
}
