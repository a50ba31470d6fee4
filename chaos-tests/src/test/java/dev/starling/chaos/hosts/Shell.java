package dev.starling.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs bash scripts that stop at the first failure.
 *
 * @param prefix the command that runs bash, if any
 */
record Shell(Path folder, List<String> prefix) {
  private static final Duration LIMIT = Duration.ofMinutes(15);

  /** The exit code, and both output streams in one. */
  record Result(int code, String output) {}

  static Shell in(Path folder) {
    return new Shell(folder, List.of());
  }

  /** Returns a shell in a new git repository with the project's scripts, of version 1.2.0. */
  static Shell repository(Path folder) {
    var shell = new Shell(folder, List.of("env", "GIT_CONFIG_GLOBAL=/dev/null"));
    shell.run(
        """
        git init -q; git config user.name test; git config user.email test@example.com
        cp -r "$1"/{bin,charts,manifests,LICENSE,.gitattributes} .
        # A source archive has these placeholders filled in.
        sed -i "s/^archived=.*/archived='\\$Format:%H\\$'/" bin/lib/commit
        sed -i "s/^archived=.*/archived='\\$Format:%ct %H\\$'/" bin/lib/version
        printf '<project>\\n  <version>1.2.0-SNAPSHOT</version>\\n</project>\\n' >pom.xml
        git add .; GIT_COMMITTER_DATE='1800000000 +0000' git commit -qm first
        """,
        Needs.home());
    return shell;
  }

  /** Returns the output of a script that must succeed. */
  String run(String script, Object... arguments) {
    Result result = attempt(script, arguments);
    assertThat(result.code()).as("%s%n%s", script, result.output()).isZero();
    return result.output();
  }

  Result attempt(String script, Object... arguments) {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("/bin/bash", "-euo", "pipefail", "-c", script, "bash"));
    List.of(arguments).forEach(argument -> command.add(argument.toString()));
    try {
      Path output = Files.createTempFile("starling-shell", ".log");
      Process process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        process.getOutputStream().close();
        assertThat(process.waitFor(LIMIT)).as("the end of %s", script).isTrue();
        return new Result(process.exitValue(), Files.readString(output).strip());
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
