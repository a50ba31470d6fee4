package dev.starling.chaos.kube;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Processes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A Helm program, as {@code chaos-tests/kube/helm} installs it. */
public record Helm(Path program) {
  public static final Path CHART = Needs.home().resolve("charts/starling");

  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Installs Helm 3 or 4 if it is missing. Without it a test is skipped, or fails in CI. */
  public static Helm assume(int major) {
    return new Helm(Path.of(Needs.install("chaos-tests/kube/helm", String.valueOf(major)), "helm"));
  }

  /** Runs {@code helm template} on the project's chart, which needs no cluster. */
  public Outcome template(List<String> flags) {
    return template(CHART, flags);
  }

  /** The same for another chart. */
  public Outcome template(Path chart, List<String> flags) {
    List<String> words = new ArrayList<>(List.of(program.toString(), "template", chart.toString()));
    words.addAll(flags);
    return Processes.run(new ProcessBuilder(words), LIMIT);
  }
}
