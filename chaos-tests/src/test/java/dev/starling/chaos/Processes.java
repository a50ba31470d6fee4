package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs a program that may fail, print much, or take minutes. */
public final class Processes {
  private Processes() {}

  /** Runs it without input. After {@code limit} it is killed, and the test fails. */
  public static Outcome run(ProcessBuilder program, Duration limit) {
    try {
      // Files, because a full pipe would stop the program.
      Path out = Files.createTempFile("starling", ".out");
      Path error = Files.createTempFile("starling", ".err");
      try {
        Process process =
            program.redirectOutput(out.toFile()).redirectError(error.toFile()).start();
        boolean ended = awaitOrKill(process, limit);
        var outcome =
            new Outcome(
                ended ? process.exitValue() : -1, Files.readString(out), Files.readString(error));
        assertThat(ended).as("%s ends within %s: %s", program.command(), limit, outcome).isTrue();
        return outcome;
      } finally {
        Files.delete(out);
        Files.delete(error);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The same for a program that must succeed. */
  public static void check(ProcessBuilder program, Duration limit) {
    Outcome outcome = run(program, limit);
    assertThat(outcome.isSuccess()).as("%s: %s", program.command(), outcome).isTrue();
  }

  private static boolean awaitOrKill(Process process, Duration limit) throws IOException {
    try {
      process.getOutputStream().close();
      return process.waitFor(limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }
}
