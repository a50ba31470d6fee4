package dev.starling.speaker.apps.hooks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the daemons that commands have started inside the speaker's systemd unit. */
final class UnitDaemons {
  private static final String VERSION_1 = ":name=systemd:";
  private static final String VERSION_2 = "0::";

  private UnitDaemons() {}

  /** Whether the unit has a process that has left the speaker's process tree. */
  static boolean exist() {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return false;
    }
    try {
      Path group = groupOf(Files.readAllLines(Path.of("/proc/self/cgroup")));
      List<String> pids = Files.readAllLines(group.resolve("cgroup.procs"));
      return pids.stream()
          .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
          .anyMatch(process -> !belongsToSpeaker(process) && process.isAlive());
    } catch (IOException _) {
      // A repeated report does less harm than a daemon that stays down.
      return true;
    }
  }

  private static boolean belongsToSpeaker(ProcessHandle process) {
    return process.equals(ProcessHandle.current())
        || process.parent().filter(UnitDaemons::belongsToSpeaker).isPresent();
  }

  private static Path groupOf(List<String> lines) throws IOException {
    for (String line : lines) {
      if (line.contains(VERSION_1)) {
        return Path.of("/sys/fs/cgroup/systemd", line.split(":", 3)[2]);
      } else if (line.startsWith(VERSION_2)) {
        return Path.of("/sys/fs/cgroup", line.substring(VERSION_2.length()));
      }
    }
    throw new IOException("no control group");
  }
}
