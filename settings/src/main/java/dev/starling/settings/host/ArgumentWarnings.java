package dev.starling.settings.host;

import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds shell operators in argument lists, which a program gets as plain arguments. */
final class ArgumentWarnings {
  private static final Pattern OPERATOR = Pattern.compile("\\|\\|?|&&?|;|<|[12&]?>>?|2>&1");

  /** These pass their arguments to a shell, or have such operators themselves. */
  private static final Set<String> INTERPRETERS =
      Set.of("sh", "ash", "bash", "dash", "ksh", "zsh", "ssh", "test", "[", "expr");

  private ArgumentWarnings() {}

  static List<String> about(SpeakerSettings config) {
    List<String> warnings = new ArrayList<>();
    ProgramAudit.programs(config)
        .forEach(
            (program, setting) -> {
              String operator = operatorIn(program);
              if (operator != null) {
                warnings.add(
                    setting
                        + ": the program gets \""
                        + operator
                        + "\" as a plain argument; for shell syntax, write [/bin/sh, -c, \"...\"]");
              }
            });
    return warnings;
  }

  private static @Nullable String operatorIn(Program program) {
    boolean inFindExec = false;
    for (String word : program.argv()) {
      // Not only the first word: env, sudo or timeout may start the interpreter.
      if (INTERPRETERS.contains(word.substring(word.lastIndexOf('/') + 1))) {
        return null;
      }
      if (inFindExec && word.equals(";")) {
        inFindExec = false;
      } else if (OPERATOR.matcher(word).matches()) {
        return word;
      } else if (word.matches("-(exec|ok)(dir)?")) {
        inFindExec = true;
      }
    }
    return null;
  }
}
