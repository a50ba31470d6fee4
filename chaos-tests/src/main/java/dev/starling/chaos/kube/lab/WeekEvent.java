package dev.starling.chaos.kube.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result of one event of an {@link OrdinaryWeek}.
 *
 * @param remark what else happened, or empty
 * @param absence when the Services were deleted
 * @param faults each changed IP, and each wait that reached its deadline
 */
record WeekEvent(PlannedPhase phase, String remark, Absence absence, List<String> faults) {
  /** From the delete until kube-proxy and the announcements are back, in the phase's time. */
  record Absence(double fromMillis, double toMillis) {
    static final Absence NONE = new Absence(0, 0);

    boolean covers(PlannedPhase.Failure failure) {
      return fromMillis <= failure.millis() && failure.millis() < toMillis;
    }
  }

  /** Returns the requests that failed although their Service existed. */
  List<PlannedPhase.Failure> unexcused() {
    return phase.failures().stream().filter(it -> !absence.covers(it)).toList();
  }

  boolean meetsTarget() {
    return faults.isEmpty() && unexcused().isEmpty();
  }

  String line() {
    List<String> parts = new ArrayList<>();
    parts.add(
        String.format(
            Locale.ROOT,
            "%d of %d requests failed in %.0f s",
            phase.failures().size(),
            phase.requests(),
            phase.millis() / 1000));
    if (!absence.equals(Absence.NONE)) {
      parts.add(
          String.format(
              Locale.ROOT,
              "%d of them outside the %.1f s of the Services' absence",
              unexcused().size(),
              (absence.toMillis - absence.fromMillis) / 1000));
    }
    parts.add(phase.moves().size() + " moves");
    if (!remark.isEmpty()) {
      parts.add(remark);
    }
    faults.forEach(fault -> parts.add(fault.lines().findFirst().orElse("")));
    return "%-6s %s: %s"
        .formatted(meetsTarget() ? "ok" : "MISSED", phase.name(), String.join("; ", parts));
  }

  /** Returns the faults in full, and all that happened in the order of time. */
  String describe() {
    List<String> lines = new ArrayList<>(faults);
    lines.add(phase.describe());
    return String.join("\n", lines);
  }
}
