package dev.starling.status.answer;

import dev.starling.status.cluster.Verdict;
import java.util.List;
import java.util.regex.Pattern;

/** The output and the exit code of a monitoring plugin, as Nagios and Icinga read them. */
public record NagiosLine(Level level, String text) {
  /** The value of {@code --output}. */
  public static final String FORMAT = "nagios";

  /** Not {@code --service nagios} or {@code --node nagios}, which name something else. */
  private static final Pattern REQUEST =
      Pattern.compile("(?i)(?<!\\S)--?(?:(?:o|output|format|check)[ =]?)?" + FORMAT + "(?!\\S)");

  /** NRPE 2 transfers 1,024 bytes. */
  private static final int TEXT_MAX = 900;

  /** The states of a plugin, with their exit codes. */
  public enum Level {
    OK(0),
    WARNING(1),
    CRITICAL(2),
    UNKNOWN(3);

    private final int code;

    Level(int code) {
      this.code = code;
    }
  }

  /** Returns the summary, and the findings that it does not contain. */
  public static NagiosLine of(Verdict verdict) {
    Level level =
        switch (verdict.level()) {
          case "healthy" -> Level.OK;
          case "warning" -> Level.WARNING;
          default -> Level.CRITICAL;
        };
    String text =
        verdict.findings().stream()
            .filter(it -> !verdict.summary().contains(it.message()))
            .map(NagiosLine::withNodes)
            // Some messages end with a quoted error, which has no full stop.
            .reduce(
                verdict.summary(), (all, next) -> all + (all.endsWith(".") ? " " : ". ") + next);
    // A monitor mails the line, and the URL that names a check may hold a secret.
    return new NagiosLine(level, SafeText.withoutUrlSecrets(text));
  }

  private static String withNodes(Verdict.Finding finding) {
    boolean named = finding.nodes().stream().allMatch(finding.message()::contains);
    return (named ? "" : String.join(", ", finding.nodes()) + ": ") + finding.message();
  }

  /** Whether a command line asks for this format, or tries to. It need not be valid. */
  public static boolean isAskedBy(List<String> words) {
    return REQUEST.matcher(String.join(" ", words)).find();
  }

  /** Returns the line and the exit code. */
  public Answer answer() {
    // A bar would begin the performance data.
    String line = SafeText.shown(text.replaceAll("\\s+", " ")).replace('|', '/');
    if (line.codePointCount(0, line.length()) > TEXT_MAX) {
      line = line.substring(0, line.offsetByCodePoints(0, TEXT_MAX)) + "...";
    }
    return new Answer("STARLING " + level + " - " + line + "\n", level.code);
  }
}
