package dev.starling.cli.doctor.rules;

import dev.starling.core.ProblemCatalog;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemKind;
import java.util.Locale;

/**
 * One result of a check.
 *
 * @param remedy what to do, as a sentence; empty for a pass
 * @param command a shell command that fixes it; empty if the fix needs a decision or an editor
 */
public record Finding(Topic check, Level level, String message, String remedy, String command) {
  /** The outcomes, worst first. */
  public enum Level {
    FAILURE,
    WARNING,
    SKIPPED,
    PASS;

    /** Returns the name in lower case. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns a problem under the check and at the level that the catalogue gives it. */
  static Finding of(Problem problem) {
    return of(problem, ProblemCatalog.kindOf(problem).severity() == ProblemKind.Severity.WARNING);
  }

  static Finding of(Problem problem, boolean warning) {
    Topic topic = Topic.valueOf(ProblemCatalog.kindOf(problem).topic().name());
    return warning
        ? topic.warning(problem.message(), problem.remedy())
        : topic.failure(problem.message(), problem.remedy());
  }

  /** Whether it is a failure or a warning. */
  public boolean isBad() {
    return level == Level.FAILURE || level == Level.WARNING;
  }

  Finding fixedBy(String shellCommand) {
    return new Finding(check, level, message, remedy, shellCommand);
  }
}
