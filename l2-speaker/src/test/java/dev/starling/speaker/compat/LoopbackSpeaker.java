package dev.starling.speaker.compat;

import dev.starling.speaker.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A speaker in a process of its own, from the test's class path. It needs no root. */
final class LoopbackSpeaker implements AutoCloseable {
  /** Generous: the tests that use it check names, not speed. */
  static final Duration DEADLINE = Duration.ofSeconds(60);

  private final Process process;
  private final Path log;

  LoopbackSpeaker(Path settings, Map<String, String> environment) throws IOException {
    log = Path.of(settings + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx64m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Launcher.class.getName(),
            "speaker",
            "--config",
            settings.toString(),
            "--log-format",
            "json");
    builder.environment().clear();
    builder.environment().putAll(environment);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** The complete lines of its output so far. */
  List<String> log() throws IOException {
    String text = Files.readString(log);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /** Sends SIGTERM. */
  void terminate() {
    // Process.destroy would also close the standard input.
    process.toHandle().destroy();
  }

  /** Lets a thread of the speaker's process die of an exception. */
  void breakAThread() throws IOException {
    process.getOutputStream().close();
  }

  int exitCode() throws InterruptedException, IOException {
    if (!process.waitFor(DEADLINE)) {
      throw new AssertionError("the speaker does not end: " + log());
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  /** Runs {@link Main}. A thread dies when the input closes, so no speaker outlives its test. */
  static final class Launcher {
    private Launcher() {}

    static void main(String[] arguments) {
      Thread.ofPlatform().daemon().start(Launcher::failAtEndOfInput);
      Main.main(arguments);
    }

    private static void failAtEndOfInput() {
      try {
        System.in.readAllBytes();
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
      throw new IllegalStateException("the test broke this thread");
    }
  }
}
