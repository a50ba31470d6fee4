package dev.starling.chaos.netns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A CPU limit for one process, as a container has it. The cgroup has the lab's name, so that {@link
 * Remains} removes it if the lab is killed.
 */
public final class CpuQuota implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");

  /** The default of the kernel and of the kubelet. */
  private static final int PERIOD_MICROS = 100_000;

  private final long processId;
  private final Path cgroup;
  private final Path origin;

  /** Limits a process to {@code percent} of a core. */
  public CpuQuota(long processId, int percent) {
    boolean unified = Files.exists(ROOT.resolve("cgroup.controllers"));
    Path hierarchy = unified ? ROOT : ROOT.resolve("cpu");
    this.processId = processId;
    this.cgroup = hierarchy.resolve("stl" + ProcessHandle.current().pid());
    try {
      this.origin = Path.of(hierarchy + cgroupOf(processId, unified ? "" : "cpu"));
      Files.createDirectory(cgroup);
      Path limit = cgroup.resolve(unified ? "cpu.max" : "cpu.cfs_quota_us");
      Files.writeString(limit, Integer.toString(PERIOD_MICROS / 100 * percent));
      moveTo(cgroup);
    } catch (IOException e) {
      throw new LabException("a quota needs a writable cpu controller in " + hierarchy, e);
    }
  }

  /** In how many periods of 100 ms the process has used up its quota. */
  public long throttledPeriods() {
    try {
      return Files.readAllLines(cgroup.resolve("cpu.stat")).stream()
          .filter(line -> line.startsWith("nr_throttled "))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException e) {
      throw new LabException("cannot read " + cgroup, e);
    }
  }

  /** Puts the process back into the cgroup that it came from. */
  @Override
  public void close() {
    try {
      moveTo(origin);
      Files.delete(cgroup);
    } catch (IOException e) {
      throw new LabException("cannot remove " + cgroup, e);
    }
  }

  private void moveTo(Path target) throws IOException {
    Files.writeString(target.resolve("cgroup.procs"), Long.toString(processId));
  }

  private static String cgroupOf(long processId, String controller) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + processId + "/cgroup")).stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
        .map(fields -> fields[2])
        .findFirst()
        .orElseThrow(() -> new IOException("no cpu controller is mounted"));
  }
}
