package dev.starling.speaker.apps.hooks;

import dev.starling.core.health.PrivateText;
import dev.starling.speaker.apps.exec.Exit;
import dev.starling.status.node.ApplicationStatus;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one command of one service, for the status and the metrics.
 *
 * @param command the name of its setting
 * @param reason why the last run started
 * @param sinceNanos when the last run started or ended
 * @param last how the last finished run ended; null before the first
 * @param drops null unless a webhook has dropped a message
 */
public record HookStatus(
    String service,
    String command,
    boolean running,
    String reason,
    long sinceNanos,
    @Nullable Exit last,
    long successes,
    long failures,
    @Nullable Drops drops) {

  /** How many messages a webhook has dropped, and when the last one. */
  public record Drops(long count, long lastNanos) {}

  /** The next run of a report or a fence, which would end the warning, may be months away. */
  private static final long REPORT_WARNING_NANOS = 600_000_000_000L;

  public static HookStatus unused(String service, String command, long nowNanos) {
    return new HookStatus(
        service,
        command,
        /* running= */ false,
        /* reason= */ "",
        nowNanos,
        /* last= */ null,
        /* successes= */ 0,
        /* failures= */ 0,
        /* drops= */ null);
  }

  public HookStatus started(String why, long nowNanos) {
    return new HookStatus(
        service, command, /* running= */ true, why, nowNanos, last, successes, failures, drops);
  }

  public HookStatus ended(Exit exit, long nowNanos) {
    if (exit.kind() == Exit.Kind.WITHDRAWN) {
      return new HookStatus(
          service,
          command,
          /* running= */ false,
          reason,
          nowNanos,
          last,
          successes,
          failures,
          drops);
    }
    int good = exit.kind() == Exit.Kind.SUCCESS ? 1 : 0;
    return new HookStatus(
        service,
        command,
        /* running= */ false,
        reason,
        nowNanos,
        exit,
        successes + good,
        failures + 1 - good,
        drops);
  }

  HookStatus dropped(long nowNanos) {
    var more = new Drops(drops == null ? 1 : drops.count + 1, nowNanos);
    return new HookStatus(
        service, command, running, reason, sinceNanos, last, successes, failures, more);
  }

  /** Returns whether the last finished run failed. */
  public boolean hasFailed() {
    return last != null && last.kind() != Exit.Kind.SUCCESS;
  }

  public ApplicationStatus.Command report(long nowNanos) {
    boolean expires =
        ApplicationStatus.REPORTS.contains(command)
            || command.equals(ApplicationStatus.FENCE_COMMAND);
    String result = last == null ? "not-run" : hasFailed() ? "failed" : "succeeded";
    return new ApplicationStatus.Command(
        service,
        command,
        running ? "running" : result,
        (nowNanos - sinceNanos) / 1_000_000,
        sinceNanos,
        reason,
        successes,
        failures,
        hasFailed() && !(expires && nowNanos - sinceNanos >= REPORT_WARNING_NANOS),
        last == null ? PrivateText.NONE : last.error(),
        drops == null ? null : drops.count,
        drops != null && nowNanos - drops.lastNanos < REPORT_WARNING_NANOS);
  }
}
