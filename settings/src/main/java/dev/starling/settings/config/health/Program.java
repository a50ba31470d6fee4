package dev.starling.settings.config.health;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A program to run.
 *
 * @param argv the program, as an absolute path or a name on {@code PATH}, and its arguments
 * @param user {@code name} or {@code name:group}; null for the speaker's own user
 */
public record Program(List<String> argv, @Nullable String user) {
  /** Copies the list. */
  public Program {
    argv = List.copyOf(argv);
  }

  /** Returns the program without its arguments, which may hold secrets. */
  public String file() {
    return argv.getFirst();
  }
}
