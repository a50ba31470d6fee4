package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.starling.chaos.kube.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/test --overdue} and its record of passes, in a copy of the scripts. */
@Tag("timed")
class OverdueTest {
  /** The copy lists the classes of a file, and installs no tools. */
  private static final String COPY =
      """
      cp -r "$1/bin" .
      mkdir -p .ci module/target
      echo "$2" >module/target/test-classpath
      printf '#!/bin/sh\\ncat classes\\n' >bin/lib/test-classes
      cp bin/lib/run-tests bin/lib/system-tests
      """;

  private static final String FAKE_RUNNER = "printf '#!/bin/sh\\n%s\\n' >bin/lib/system-tests; ";
  private static final String OLD = "2020-01-01T00:00:00Z";

  @TempDir Path copy;

  @BeforeEach
  void copyTheScripts() {
    assertThat(run(COPY).isSuccess()).isTrue();
  }

  @Test
  void theClassesLongestWithoutAPassRunFirstIfTheyFit() throws IOException {
    list(line("A"), line("B"), line("C"), line("D"), line("Slow"));
    store(
        "A " + Instant.now().truncatedTo(ChronoUnit.SECONDS) + " 5",
        "B 2021-01-01T00:00:00Z 5",
        "C " + OLD + " 5",
        "Slow 2019-01-01T00:00:00Z 601");

    Outcome outcome = run(FAKE_RUNNER.formatted("true") + "bin/lib/run-overdue 600");

    assertThat(outcome.isSuccess()).isTrue();
    assertThat(outcome.output())
        .containsPattern("D +ok.*\nC +ok.*\nB +ok.*\nA +ok")
        .contains("Classes: 4 ran, 0 failed", "7 days: 4 of 5 long classes", "Never passed: D\n")
        .contains("2019-01-01   11 min  Slow");
  }

  @Test
  void theTimeOfAClassIsLostToTheNext() throws IOException {
    list(line("First"), line("Second"), line("Third"));
    store("Second " + OLD + " 599", "Third 2021-01-01T00:00:00Z 5");

    Outcome outcome = run(FAKE_RUNNER.formatted("sleep 2") + "bin/lib/run-overdue 600");

    assertThat(outcome.output()).containsPattern("First +ok.*\nThird +ok.*\nClasses: 2 ran");
  }

  @Test
  void aRunInWhichNoClassFitsFails() throws IOException {
    list(line("Slow"));
    store("Slow " + OLD + " 61");

    Outcome outcome = run("bin/lib/run-overdue 60");

    assertThat(outcome.isSuccess()).isFalse();
    assertThat(outcome.output()).contains("No long class fits into that time");
  }

  @Test
  void onlyAClassWithoutAFailureOrASkipIsNoted() throws IOException {
    list(line(Fails.class), line(Passes.class), line(Skips.class));
    store("OverdueTest$Fails " + OLD + " 7", "Deleted " + OLD + " 7");
    Instant start = Instant.now().minusSeconds(1);

    Outcome outcome = run("bin/lib/run-overdue 600 -Dhistories=1000");

    assertThat(outcome.isSuccess()).isFalse();
    assertThat(outcome.output())
        .contains("Classes: 3 ran, 1 failed", "2 of 3", "Never passed: OverdueTest$Skips\n");
    assertThat(stored())
        .satisfiesExactly(
            kept -> assertThat(kept).containsExactly("OverdueTest$Fails", OLD, "7"),
            noted -> {
              assertThat(noted.getFirst()).isEqualTo("OverdueTest$Passes");
              assertThat(Instant.parse(noted.get(1))).isBetween(start, Instant.now());
              assertThat(Long.parseLong(noted.get(2))).isBetween(1L, 600L);
            });
  }

  @Test
  void theClassesOfASharedLabAreJudgedOneByOne() throws IOException {
    list(line(Passes.class).replace(" - ", " lab "), line(Skips.class).replace(" - ", " lab "));

    assertThat(run("bin/lib/run-tests long <classes").isSuccess()).isTrue();

    assertThat(stored()).extracting(List::getFirst).containsExactly("OverdueTest$Passes");
  }

  @Test
  void eachShardGetsItsNumberAndHasItsOwnPass() throws IOException {
    list(line(SecondShard.class) + " 1/2", line(SecondShard.class) + " 2/2");

    assertThat(run("bin/lib/run-tests hosts <classes").isSuccess()).isFalse();

    assertThat(stored()).extracting(List::getFirst).containsExactly("OverdueTest$SecondShard-2of2");
  }

  @ParameterizedTest
  @CsvSource({"\\!long", "long -Dseed=7"})
  void aRunOfSomeCasesLeavesTheRecordAlone(String selection) throws IOException {
    list(line(Passes.class));

    Outcome outcome = run("bin/lib/run-tests " + selection + " <classes");

    assertThat(outcome.output()).containsPattern("ok +OverdueTest.Passes");
    assertThat(record()).doesNotExist();
  }

  @Test
  void theLaterOfTwoMergedLinesCounts() throws IOException {
    list(line("A"));
    store("A " + OLD + " 5", "A 2022-01-01T00:00:00Z 9", "A 2021-01-01T00:00:00Z 7");

    assertThat(run("bin/lib/passes list").output().lines())
        .containsExactly("2022-01-01T00:00:00Z 9 A " + line("A"));
  }

  @Test
  void aDamagedRecordIsNamedBeforeAnyClassRuns() throws IOException {
    list(line("A"));
    store("# a comment", "A yesterday 5");

    Outcome outcome = run("bin/lib/run-overdue 600");

    assertThat(outcome.isSuccess()).isFalse();
    assertThat(outcome.output())
        .contains(".ci/long-passes.txt:2: expected CLASS TIME SECONDS")
        .doesNotContain("Classes:");
  }

  @ParameterizedTest
  @CsvSource({
    "--overdue, write --overdue=MINUTES",
    "--overdue=, give a number of minutes",
    "--overdue=0, give a number of minutes",
    "--overdue=1h, give a number of minutes",
    "--overdue=5 --unit, --overdue and --unit exclude each other",
    "--overdue=5 --no-simulations, exclude each other",
    "--overdue=5 -Dseed=7, takes no -Dseed=7"
  })
  void aWrongOptionIsExplained(String options, String message) {
    Outcome outcome = run("rm bin/setup; bin/test " + options + "; echo \"exit code $?\"");

    assertThat(outcome.output()).contains(message, "exit code 2");
  }

  private static String line(Class<?> example) {
    return line(example.getName());
  }

  private static String line(String name) {
    return "system module " + name + " hosts - ,hosts, ,long,";
  }

  private void list(String... lines) throws IOException {
    Files.write(copy.resolve("classes"), List.of(lines));
  }

  private Path record() {
    return copy.resolve(".ci/long-passes.txt");
  }

  private void store(String... lines) throws IOException {
    Files.write(record(), List.of(lines));
  }

  private List<List<String>> stored() throws IOException {
    return Files.readAllLines(record()).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> List.of(line.split(" +", -1)))
        .toList();
  }

  private Outcome run(String commands) {
    String classes = System.getProperty("java.class.path");
    String home = Needs.home().toString();
    var script = new ProcessBuilder("bash", "-c", "exec 2>&1; " + commands, "-", home, classes);
    script.environment().put("EXAMPLE", "true");
    // These change what the steps print.
    script.environment().remove("STARLING_IN_STEP");
    script.environment().remove("STARLING_VERBOSE");
    return Processes.run(script.directory(copy.toFile()), Duration.ofMinutes(3));
  }

  @EnabledIfEnvironmentVariable(named = "EXAMPLE", matches = "true")
  static class Passes {
    @Test
    void inTheGate(@TempDir Path folder) {
      assertThat(folder).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void inTheLongRun(@TempDir Path folder) {
      assertThat(folder).isEmptyDirectory();
    }
  }

  @EnabledIfEnvironmentVariable(named = "EXAMPLE", matches = "true")
  static class Fails extends Passes {
    @Test
    @Tag("long")
    void fails() {
      fail("as intended");
    }
  }

  @EnabledIfEnvironmentVariable(named = "EXAMPLE", matches = "true")
  static class Skips extends Passes {
    @Test
    @Tag("long")
    void skips() {
      abort("no router");
    }
  }

  @Tag("hosts")
  @EnabledIfEnvironmentVariable(named = "EXAMPLE", matches = "true")
  static class SecondShard {
    @Test
    void passesOnlyInTheSecondShard() {
      assertThat(System.getProperty("shard")).isEqualTo("2/2");
    }
  }
}
