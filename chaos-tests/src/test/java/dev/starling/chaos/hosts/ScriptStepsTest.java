package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/lib/steps.sh}, in a folder of its own. */
@Tag("timed")
class ScriptStepsTest {
  private final Path folder;
  private final Path log;

  ScriptStepsTest(@TempDir Path folder) {
    this.folder = folder;
    log = folder.resolve("target/logs/demo.log");
  }

  @Test
  void aStepShowsOneLineAndLogsItsOutput() {
    assertThat(run("step Counting seq 3 >/dev/null").output()).matches("Counting +ok +\\d+ s");
    assertThat(log).hasContent("== Counting\n1\n2\n3");
  }

  @Test
  void aFunctionStopsAtItsFirstFailureAlsoInACondition() {
    Shell.Result result =
        run(
            """
            work() { echo cause; (exit 7); echo later; }
            step First echo earlier
            step Second work || exit
            """);

    assertThat(result.code()).isEqualTo(7);
    assertThat(result.output())
        .contains("FAILED", "cause", "target/logs/demo.log")
        .doesNotContain("earlier", "later");
  }

  @Test
  void aNestedScriptWritesIntoTheOuterLog() {
    String inner = "bash -c '. bin/lib/steps.sh; start_log demo; step Inner echo deep'";

    assertThat(run("step Outer " + inner).output()).hasLineCount(1);
    assertThat(log).content().contains("Outer", "Inner", "deep");
  }

  @Test
  void aVerboseStepShowsItsOutputAndKeepsItsStatus() {
    Shell.Result result = run("STARLING_VERBOSE=1 step Loud sh -c 'seq 99; exit 3' >/dev/null");

    assertThat(result.code()).isEqualTo(3);
    assertThat(result.output()).hasLineCount(101);
  }

  private Shell.Result run(String script) {
    String start =
        """
        unset STARLING_IN_STEP STARLING_VERBOSE
        install -D "$1/bin/lib/steps.sh" bin/lib/steps.sh
        . bin/lib/steps.sh
        start_log demo
        """;
    return Shell.in(folder).attempt(start + script, Needs.home());
  }
}
