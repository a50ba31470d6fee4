package dev.starling.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.history.judge.Episode;
import dev.starling.chaos.netns.Plan;
import dev.starling.histories.script.History;
import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RandomRoundsTest {
  @Test
  void theSameSeedGivesTheSameRounds() {
    assertThat(rounds(4711)).isEqualTo(rounds(4711)).isNotEqualTo(rounds(4712));
  }

  @Test
  void everyFaultOccursUnderItsReleasedName() {
    var words = steps().map(step -> SoakReport.word(step.kind())).distinct().sorted();

    assertThat(words.collect(Collectors.joining(" ")))
        .isEqualTo(
            "cut deaf drain duplicates freeze keys kill link-down loss mute part power-off"
                + " reloads restart split");
  }

  @Test
  void twoOfFiveSpeakersNeverEnd() {
    var ends = steps().filter(it -> Set.of(Kind.CRASH, Kind.POWER, Kind.STOP).contains(it.kind()));

    assertThat(ends.map(Step::target).distinct()).hasSize(3).contains(Plan.of(5).firstOwner());
  }

  @Test
  void theFaultsOfARoundDifferInKindAndInTheirHosts() {
    for (List<Step> round : rounds(1)) {
      assertThat(round).hasSizeBetween(1, 2).extracting(Step::kind).doesNotHaveDuplicates();
      var some = round.stream().map(it -> Episode.hosts(it.target())).filter(it -> it.size() < 5);
      assertThat(some.flatMap(List::stream)).as("%s", round).doesNotHaveDuplicates();
    }
  }

  @Test
  void aSplitLeavesHostsOnBothSides() {
    assertThat(steps().filter(it -> it.kind() == Kind.SPLIT))
        .extracting(it -> Episode.hosts(it.target()).size())
        .containsOnly(1, 2, 3, 4);
  }

  private static Stream<Step> steps() {
    return rounds(1).stream().flatMap(List::stream);
  }

  private static List<List<Step>> rounds(long seed) {
    return Stream.generate(new RandomRounds(seed, 5)::next)
        .limit(3_000)
        .map(History::steps)
        .toList();
  }
}
