package dev.starling.speaker.jvm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds the process's start time to within 10 ms. {@link ProcessHandle.Info#startInstant} is up to
 * a second early, because the kernel reports the boot time in whole seconds.
 */
public final class ProcessStart {
  /** USER_HZ is 100 on all supported architectures. */
  private static final long MILLIS_PER_TICK = 10;

  /** The index of {@code starttime} among the fields after {@code comm}; see proc_pid_stat(5). */
  private static final int START_TICKS = 19;

  private ProcessStart() {}

  public static Instant ofThis() {
    return age(read("/proc/self/stat"), read("/proc/uptime"))
        .map(age -> Instant.now().minus(age))
        .or(() -> ProcessHandle.current().info().startInstant())
        .orElseGet(Instant::now);
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }

  /**
   * How long a process has been running; empty if the input is malformed or inconsistent.
   *
   * @param stat its {@code /proc/PID/stat}
   * @param uptime {@code /proc/uptime}, which a container may virtualise
   */
  static Optional<Duration> age(String stat, String uptime) {
    try {
      // The name is in brackets, and may have any character in it.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
      long startMillis = Long.parseLong(fields[START_TICKS]) * MILLIS_PER_TICK;
      double upSeconds = Double.parseDouble(uptime.split(" ", -1)[0]);
      Duration age = Duration.ofMillis(Math.round(upSeconds * 1000) - startMillis);
      return age.isNegative() ? Optional.empty() : Optional.of(age);
    } catch (IndexOutOfBoundsException | NumberFormatException _) {
      return Optional.empty();
    }
  }
}
