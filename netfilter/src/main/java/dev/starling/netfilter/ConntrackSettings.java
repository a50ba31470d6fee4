package dev.starling.netfilter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The sysctls of conntrack. They are absent until its module is loaded. */
public final class ConntrackSettings {
  private ConntrackSettings() {}

  /** Whether data of an unknown connection counts as {@code new}, and not as {@code invalid}. */
  static boolean isLoose() {
    return read("tcp_loose", 1) != 0;
  }

  /** Returns how many entries fit before the table is half full. */
  static long spareEntries() {
    long max = read("max", 0);
    return max == 0 ? Long.MAX_VALUE : max / 2 - read("count", 0);
  }

  private static long read(String name, long otherwise) {
    // A sysctl yields its value only to the first read, which must therefore be buffered.
    try (var in =
        Files.newBufferedReader(Path.of("/proc/sys/net/netfilter/nf_conntrack_" + name))) {
      return Long.parseLong(in.readLine());
    } catch (IOException | NumberFormatException _) {
      return otherwise;
    }
  }

  /** A speaker's tables need conntrack. Without it, a request for one would only load nf_tables. */
  public static boolean isLoaded() {
    return Files.exists(Path.of("/proc/sys/net/netfilter/nf_conntrack_max"));
  }
}
