package dev.starling.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A built speaker.
 *
 * @param launcher its {@code bin/starling}
 * @param lib the folder of its jars
 */
record Build(String name, Path launcher, Path lib) {
  private static final int EXIT_NO_HISTORY = 3;

  static Build current() {
    Path home = Needs.home();
    return new Build(
        "current", home.resolve("bin/starling"), home.resolve("l2-speaker/target/starling/lib"));
  }

  /** Returns the last release, which is built on first use. */
  static Build baseline() {
    return released("baseline");
  }

  /** Returns a release that this build does not support as a member. */
  static Build tooOld() {
    return released("too old", "--too-old");
  }

  /** The script has its own deadlines. */
  private static Build released(String name, String... options) {
    List<String> command = new ArrayList<>(List.of(options));
    command.addFirst(Needs.home().resolve("bin/lib/baseline").toString());
    try {
      Process script = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(script.getInputStream().readAllBytes(), UTF_8);
      int code = script.onExit().join().exitValue();
      Needs.need(code != EXIT_NO_HISTORY, output);
      assertThat(code).as("exit code of bin/lib/baseline: %s", output).isZero();
      Path folder = Path.of(output.lines().toList().getLast());
      return new Build(name, folder.resolve("bin/starling"), folder.resolve("lib"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
