package dev.starling.cli.doctor.rules;

import dev.starling.membership.ShellWords;
import dev.starling.status.cluster.ClusterStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds what keeps a speaker from running on time. */
public final class CpuCheck {
  private static final double PRESSURE_PERCENT_MAX = 60;

  /** Every start is throttled for a few periods, which does no harm. */
  private static final long THROTTLED_PERCENT_MAX = 1;

  private static final String ON_HYPERVISOR =
      "On the hypervisor, remove the CPU limit of the unprivileged container and raise its weight"
          + " (Proxmox: cpulimit and cpuunits).";

  private CpuCheck() {}

  /**
   * A CPU limit on the speaker's cgroup or on one above it.
   *
   * @param file {@code cpu.max} or {@code cpu.cfs_quota_us}
   */
  public record Quota(Path file, long periods, long throttled) {}

  /**
   * What the kernel says.
   *
   * @param quotas null if the speaker's cgroup cannot be read
   * @param pressure the share of the last minute in which a task waited for a CPU, in percent
   * @param container whether this is an unprivileged container, whose own limit may be hidden
   */
  public record Load(@Nullable List<Quota> quotas, @Nullable Double pressure, boolean container) {}

  /** Judges the kernel's figures, and what the speakers say about themselves. */
  public static List<Finding> judge(Load load, @Nullable SpeakerView view, boolean kubernetes) {
    List<Finding> found = new ArrayList<>();
    String remedy = remedy(kubernetes, load.container());
    List<String> good = new ArrayList<>();
    if (view != null) {
      List<String> strained =
          view.cluster().nodes().stream()
              .filter(node -> node.reported().strained())
              .map(ClusterStatus.Node::name)
              .toList();
      if (!strained.isEmpty()) {
        found.add(
            Topic.CPU.warning(
                "The speaker runs late on " + Phrases.some(strained) + ", and may stall.", remedy));
      }
      good.add("The speaker runs on time.");
    }
    if (load.quotas() != null) {
      load.quotas().stream()
          .filter(quota -> quota.throttled() * 100 > quota.periods() * THROTTLED_PERCENT_MAX)
          .forEach(quota -> found.add(throttled(quota, kubernetes, load.container())));
      good.add("No CPU limit " + (load.container() ? "in the container " : "") + "throttles it.");
    }
    boolean realtime = view != null && view.report().scheduling().equals("realtime");
    if (load.pressure() != null && !realtime) {
      String waited =
          "Tasks waited for a CPU during " + Math.round(load.pressure()) + "% of the last minute.";
      if (load.pressure() > PRESSURE_PERCENT_MAX) {
        found.add(Topic.CPU.warning(waited, remedy));
      }
      good.add(waited);
    }
    return good.isEmpty()
        ? List.of(Topic.CPU.skipped("No speaker answers, and the kernel reports no CPU pressure."))
        : Topic.CPU.orPass(found, String.join(" ", good));
  }

  private static String remedy(boolean kubernetes, boolean container) {
    if (kubernetes) {
      // A Pod lacks CAP_SYS_NICE, and its cgroup may have no real-time budget.
      return "Raise resources.requests.cpu of the speaker's container.";
    }
    return container
        ? ON_HYPERVISOR
        : "Raise the speaker's CPU request or weight, or set 'realtime: true'.";
  }

  private static Finding throttled(Quota quota, boolean kubernetes, boolean container) {
    Path file = quota.file();
    String message =
        "The CPU limit in %s has paused the speaker in %s of %s periods."
            .formatted(file, quota.throttled(), quota.periods());
    if (kubernetes) {
      return Topic.CPU.warning(
          message, "Remove resources.limits.cpu from the speaker's container.");
    }
    String group = String.valueOf(file.getName(Math.max(0, file.getNameCount() - 2)));
    String none = file.endsWith("cpu.max") ? "max" : "-1";
    boolean unit = group.endsWith(".service") || group.endsWith(".slice");
    if (container && !unit) {
      return Topic.CPU.warning(message, ON_HYPERVISOR);
    }
    return Topic.CPU
        .warning(message, "Remove the limit.")
        .fixedBy(
            unit
                ? "systemctl set-property " + ShellWords.word(group) + " CPUQuota="
                : "echo " + none + " >" + ShellWords.word(file.toString()));
  }
}
