package dev.starling.settings.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the numeric sysctls below {@code /proc/sys/net}. */
@FunctionalInterface
public interface Sysctls {
  /** Returns the value of a name such as {@code ipv4/conf/all/rp_filter}; -1 if it is unknown. */
  long read(String name);

  static long ofThisHost(String name) {
    // A sysctl ends after the first read, however short that is, so the reader is buffered.
    try (var reader = Files.newBufferedReader(Path.of("/proc/sys/net", name))) {
      return Long.parseLong(String.valueOf(reader.readLine()));
    } catch (IOException | NumberFormatException _) {
      return -1;
    }
  }
}
