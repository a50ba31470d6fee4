package dev.starling.speaker.apps.hooks;

import dev.starling.membership.Problem;
import dev.starling.speaker.apps.health.CheckStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The state of all health checks and commands. */
public record ApplicationStatus(List<CheckStatus> checks, List<HookStatus> commands) {
  /** The status of a speaker that has neither. */
  public static final ApplicationStatus NONE = new ApplicationStatus(List.of(), List.of());

  /** Returns the services whose latest command failed, and so may be in the wrong role. */
  public List<Problem> failedCommands() {
    Map<String, HookStatus> latest = new TreeMap<>();
    commands.stream()
        .filter(each -> each.running() || each.last() != null)
        .forEach(
            each ->
                latest.merge(
                    each.service(), each, (a, b) -> b.sinceNanos() - a.sinceNanos() > 0 ? b : a));
    return latest.values().stream()
        .filter(each -> each.hasFailed() && !each.running())
        .map(
            each ->
                new Problem(
                    "command_failed",
                    "",
                    "The command %s of %s failed, so the application may be in the wrong role."
                        .formatted(each.command(), each.service()),
                    "`starling status` on that node shows the error. Correct it; a restart of the speaker"
                        + " runs the command again."))
        .toList();
  }
}
