package dev.starling.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A built speaker.
 *
 * @param launcher its {@code bin/starling}
 * @param lib the folder of its jars
 */
public record Build(String name, Path launcher, Path lib) {
  private static final int EXIT_NO_HISTORY = 3;

  static Build current() {
    Path home = Needs.home();
    return new Build(
        "current", home.resolve("bin/starling"), home.resolve("l2-speaker/target/starling/lib"));
  }

  /** Builds a baseline unless it is cached. The script has its own deadlines. */
  static Build released(String commit) {
    try {
      Process script =
          new ProcessBuilder(Needs.home().resolve("bin/lib/baseline").toString(), commit)
              .redirectErrorStream(true)
              .start();
      String output = new String(script.getInputStream().readAllBytes(), UTF_8);
      int code = script.onExit().join().exitValue();
      Needs.need(code != EXIT_NO_HISTORY, output);
      assertThat(code).as("exit code of bin/lib/baseline: %s", output).isZero();
      Path folder = Path.of(output.lines().toList().getLast());
      return new Build(commit, folder.resolve("bin/starling"), folder.resolve("lib"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starling's jars and those of its libraries. */
  List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.list(lib)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }
}
