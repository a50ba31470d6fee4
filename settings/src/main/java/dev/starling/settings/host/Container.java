package dev.starling.settings.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects an unprivileged container. Its root has every capability for the container's own network,
 * and none for the scheduler, the OOM killer or the kernel's global limits.
 */
public final class Container {
  private Container() {}

  /** Whether this process runs in a user namespace. A kernel without any has no such file. */
  public static boolean isUnprivileged() {
    try {
      return !mapsAllUsers(Files.readString(Path.of("/proc/self/uid_map")));
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean mapsAllUsers(String uidMap) {
    return uidMap.matches("\\s*0\\s+0\\s+4294967295\\s*");
  }
}
