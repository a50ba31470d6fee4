package dev.starling.cli.doctor.survey;

import dev.starling.cli.doctor.rules.CapabilityCheck;
import dev.starling.cli.doctor.rules.CpuCheck;
import dev.starling.settings.host.Container;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a process's privileges and cgroups, of version 1 or 2.
 *
 * @param process its folder in {@code /proc}
 * @param cgroups where the cgroups are mounted
 */
record ProcessSurvey(Path process, Path cgroups) {
  private static final Path PROC = Path.of("/proc");
  static final ProcessSurvey SELF =
      new ProcessSurvey(PROC.resolve("self"), Path.of("/sys/fs/cgroup"));

  /** Finds the speaker in this network namespace that runs with the settings file. */
  static Optional<ProcessSurvey> ofSpeaker(Path settings) {
    List<ProcessSurvey> speakers =
        ProcessHandle.allProcesses()
            .map(each -> new ProcessSurvey(PROC.resolve("" + each.pid()), SELF.cgroups))
            .filter(ProcessSurvey::isSpeakerHere)
            .toList();
    if (speakers.size() > 1) {
      // A control-plane node has a second speaker for the API server's address.
      String file = settings.toAbsolutePath().toString();
      speakers = speakers.stream().filter(each -> each.commandLine().contains(file)).toList();
    }
    return speakers.size() == 1 ? Optional.of(speakers.getFirst()) : Optional.empty();
  }

  private String commandLine() {
    return KernelFiles.text(process.resolve("cmdline"));
  }

  private boolean isSpeakerHere() {
    String line = commandLine();
    try {
      return line.contains("\0speaker\0")
          && line.contains("starling")
          && String.valueOf(Files.readSymbolicLink(process.resolve("exe"))).contains("/java")
          && Files.isSameFile(process.resolve("ns/net"), SELF.process.resolve("ns/net"));
    } catch (IOException _) {
      return false;
    }
  }

  CapabilityCheck.Privileges privileges() throws IOException {
    Path status = process.resolve("status");
    String effective = KernelFiles.field(status, "CapEff:");
    if (!effective.matches("\\p{XDigit}{1,16}")) {
      throw new IOException("cannot read " + status);
    }
    String realtime = KernelFiles.field(process.resolve("limits"), "Max realtime priority");
    return new CapabilityCheck.Privileges(
        !equals(SELF),
        KernelFiles.field(status, "Uid:").equals("0"),
        Long.parseUnsignedLong(effective, 16),
        realtime.equals("unlimited") || KernelFiles.number(realtime) > 0,
        KernelFiles.text(process.resolve("cgroup")).contains("/starling.service"),
        Container.isUnprivileged());
  }

  /** Returns the CPU limits of the process, and the pressure on its cgroup or else on the host. */
  CpuCheck.Load load() {
    List<Path> folders = folders("cpu");
    List<CpuCheck.Quota> quotas = new ArrayList<>();
    for (Path folder : folders) {
      Path stat = folder.resolve("cpu.stat");
      for (String name : List.of("cpu.max", "cpu.cfs_quota_us")) {
        if (KernelFiles.number(KernelFiles.text(folder.resolve(name))) > 0) {
          quotas.add(
              new CpuCheck.Quota(
                  folder.resolve(name),
                  KernelFiles.number(KernelFiles.field(stat, "nr_periods")),
                  KernelFiles.number(KernelFiles.field(stat, "nr_throttled"))));
        }
      }
    }
    Double own = folders.isEmpty() ? null : pressure(folders.getFirst().resolve("cpu.pressure"));
    return new CpuCheck.Load(
        folders.isEmpty() ? null : quotas,
        own == null ? hostLoad().pressure() : own,
        Container.isUnprivileged());
  }

  /** Returns what is known without a speaker's process. */
  static CpuCheck.Load hostLoad() {
    return new CpuCheck.Load(
        null, pressure(PROC.resolve("pressure/cpu")), Container.isUnprivileged());
  }

  private static @Nullable Double pressure(Path file) {
    String share = KernelFiles.group(KernelFiles.text(file), "^some .*?avg60=([0-9]+\\.[0-9]+)");
    return share.isEmpty() ? null : Double.valueOf(share);
  }

  /** Returns the bytes left below the tightest memory limit. The page cache can be reclaimed. */
  long memoryHeadroom() {
    long headroom = Long.MAX_VALUE;
    for (Path folder : folders("memory")) {
      Path stat = folder.resolve("memory.stat");
      boolean v2 = Files.exists(folder.resolve("memory.max"));
      long limit =
          KernelFiles.number(
              KernelFiles.text(folder.resolve(v2 ? "memory.max" : "memory.limit_in_bytes")));
      long used =
          KernelFiles.number(KernelFiles.field(stat, v2 ? "anon" : "total_rss"))
              + KernelFiles.number(KernelFiles.field(stat, v2 ? "shmem" : "total_shmem"));
      headroom = limit < 0 ? headroom : Math.min(headroom, limit - used);
    }
    return headroom;
  }

  /** Returns the visible cgroups of a controller, from the process's own upwards. */
  private List<Path> folders(String controller) {
    String lines = KernelFiles.text(process.resolve("cgroup"));
    String v1 =
        KernelFiles.group(lines, "(?m)^\\d+:(?:[^:]*,)?" + controller + "(?:,[^:]*)?:(/.*)");
    Path root = v1.isEmpty() ? cgroups : cgroups.resolve(controller);
    String path = v1.isEmpty() ? KernelFiles.group(lines, "(?m)^0::(/.*)") : v1;
    List<Path> folders = new ArrayList<>();
    Path folder = path.isEmpty() ? null : root.resolve(path.substring(1)).normalize();
    // A container may have its own cgroup mounted as the root, under the host's path.
    for (; folder != null && folder.startsWith(root); folder = folder.getParent()) {
      if (Files.exists(folder.resolve("cgroup.procs"))) {
        folders.add(folder);
      }
    }
    return folders;
  }
}
