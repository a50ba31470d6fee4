package dev.starling.histories.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  private static final Script LONG =
      Script.parse(
          "long",
          """
          hosts 4
          options db-unique even-spread shared-check
          prefer n4 n1
          web-failback 2s
          pace exact
          simulate bgp one-service
          timing 7
          strict
          drain n4
          rest
          shared for 1s
          rest
          end drain n4
          rest
          overlapping
          connect
          stall n1 for 2s
          wait 1s
          allow lost-lease
          cable n3 for 1s
          wait 0.5s
          crash n2 for 1s
          rest
          power n1 for 3s
          rest
          """);

  private static Predicate<Script> has(String... parts) {
    return script -> Stream.of(parts).allMatch(script.text()::contains);
  }

  @Test
  void onlyTheNeededStepsStayWithTheirTimesAndTheLinesForTheJudge() {
    var result = Shrinker.shrink(LONG, has("stall n1", "crash n2", "db-unique"), () -> true);

    assertThat(result.complete()).isTrue();
    assertThat(result.script().text())
        .isEqualTo(
            """
            hosts 3
            options db-unique
            pace exact
            simulate one-service
            timing 7

            overlapping
            stall n1 for 2s
            wait 1s
            allow lost-lease
            wait 0.5s
            crash n2 for 1s
            rest
            """);
  }

  @Test
  void eachCandidateIsAValidScriptAndIsPlayedOnce() {
    List<Script> played = new ArrayList<>();

    Shrinker.shrink(
        LONG, it -> played.add(it) && has("end drain", "shared f").test(it), () -> true);

    assertThat(played)
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .allMatch(it -> Script.parse("played", it.text()).equals(it));
  }

  @Test
  void withoutTimeItReturnsTheBestScriptSoFar() {
    List<Script> played = new ArrayList<>();

    var result = Shrinker.shrink(LONG, played::add, played::isEmpty);

    assertThat(result.complete()).isFalse();
    assertThat(played).containsExactly(result.script());
  }
}
