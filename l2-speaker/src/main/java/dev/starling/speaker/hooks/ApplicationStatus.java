package dev.starling.speaker.hooks;

import dev.starling.speaker.health.CheckStatus;
import java.util.List;

/** The state of all health checks and commands. */
public record ApplicationStatus(List<CheckStatus> checks, List<HookStatus> commands) {
  /** The status of a speaker that has neither. */
  public static final ApplicationStatus NONE = new ApplicationStatus(List.of(), List.of());
}
