package dev.starling.chaos.kube;

import dev.starling.chaos.Needs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Helm program, as {@code chaos-tests/kube/helm} installs it. */
public record Helm(Path program) {
  private static final Duration INSTALL_LIMIT = Duration.ofMinutes(25);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Installs Helm 3 or 4 if it is missing. Without it a test is skipped, or fails in CI. */
  public static Helm assume(int major) {
    String script = Needs.home().resolve("chaos-tests/kube/helm").toString();
    Outcome outcome = execute(List.of(script, String.valueOf(major)), INSTALL_LIMIT);
    Needs.need(outcome.isSuccess(), outcome.error());
    return new Helm(Path.of(outcome.output().strip(), "helm"));
  }

  /** Runs {@code helm template} on the project's chart, which needs no cluster. */
  public Outcome template(List<String> flags) {
    String chart = Needs.home().resolve("charts/starling").toString();
    List<String> words = new ArrayList<>(List.of(program.toString(), "template", chart));
    words.addAll(flags);
    return execute(words, LIMIT);
  }

  private static Outcome execute(List<String> words, Duration limit) {
    try {
      File out = Files.createTempFile("helm", ".out").toFile();
      File error = Files.createTempFile("helm", ".err").toFile();
      Process process = new ProcessBuilder(words).redirectOutput(out).redirectError(error).start();
      try {
        if (!process.waitFor(limit)) {
          throw new AssertionError(words + " did not end within " + limit);
        }
        return new Outcome(
            process.exitValue(), Files.readString(out.toPath()), Files.readString(error.toPath()));
      } finally {
        process.destroyForcibly();
        Files.delete(out.toPath());
        Files.delete(error.toPath());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + words, e);
    }
  }
}
