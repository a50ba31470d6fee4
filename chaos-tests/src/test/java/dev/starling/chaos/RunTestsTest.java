package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.starling.chaos.kube.Outcome;
import dev.starling.chaos.netns.LabLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/lib/run-tests} and {@code bin/lib/test-report} let no failure pass. */
@Tag("timed")
class RunTestsTest {
  private static final String SCRIPT =
      """
      mkdir -p bin module/target
      cp -r "$1/bin/lib" bin
      echo "$2" >module/target/test-classpath
      touch --date=-1min started
      echo "unit module $3 - - , ," | bin/lib/run-tests '!long' -Dexample=true
      echo "exit code of the run: $?"
      bin/lib/test-report started
      """;

  @TempDir Path copy;

  @Test
  void aFailureIsCountedAndPrintsTheLogsOfItsClosedLab() {
    Outcome outcome = run(EachResult.class);

    assertThat(outcome.isSuccess()).isFalse();
    assertThat(outcome.output())
        .contains("exit code of the run: 1", "the speaker's last line", "Skipped: no router")
        .contains("\n  as intended\nTests: 1 passed, 1 failed, 1 skipped");
  }

  @Test
  void aJvmThatEndsEarlyFailsWhateverItsExitCode() {
    Outcome outcome = run(EarlyExit.class);

    assertThat(outcome.isSuccess()).isFalse();
    assertThat(outcome.output()).contains("exit code of the run: 1");
  }

  private Outcome run(Class<?> example) {
    String classes = System.getProperty("java.class.path");
    var script =
        new ProcessBuilder(
            "bash", "-c", SCRIPT, "-", Needs.home().toString(), classes, example.getName());
    return Processes.run(script.directory(copy.toFile()), Duration.ofMinutes(3));
  }

  @EnabledIfSystemProperty(named = "example", matches = "true")
  static class EachResult {
    @Test
    void passes(@TempDir Path folder) {
      assertThat(folder).isEmptyDirectory();
    }

    @Test
    void fails(@TempDir Path lab) throws IOException {
      LabLogs.opened(lab);
      Path log = Files.writeString(lab.resolve("n1.log"), "the speaker's last line");
      LabLogs.closing(lab);
      Files.delete(log);
      fail("as intended");
    }

    @Test
    void skips() {
      abort("no router");
    }

    @Test
    @Tag("long")
    void isLeftOut() {
      fail("the selection excludes this case");
    }
  }

  @EnabledIfSystemProperty(named = "example", matches = "true")
  static class EarlyExit {
    @Test
    void exits() {
      Runtime.getRuntime().halt(0);
    }
  }
}
