package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import dev.starling.cli.status.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the user's kubectl, which brings the kubeconfig and every kind of authentication. */
final class Kubectl {
  /** Leaves time for a login in the browser. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration PROMPT_DELAY = Duration.ofSeconds(2);

  private final List<String> command;
  private final PrintWriter err;

  /** The API server has denied a request. Another speaker would not help. */
  static final class Forbidden extends RuntimeException {
    private Forbidden(String message) {
      super(message);
    }
  }

  /** {@code command} is the program with the options that every call gets. */
  Kubectl(List<String> command, PrintWriter err) {
    this.command = List.copyOf(command);
    this.err = err;
  }

  Child start(List<String> words) {
    return start(words, Child.MAX_CHARS);
  }

  private Child start(List<String> words, int maxChars) {
    List<String> all = new ArrayList<>(command);
    all.addAll(words);
    try {
      return Child.start(all, maxChars);
    } catch (IOException _) {
      throw new Failure("cannot run " + command.getFirst() + "; install it, or add it to PATH");
    }
  }

  /**
   * Runs kubectl to its end and returns its output.
   *
   * @param right the permission that the call needs, for the error message
   */
  String run(List<String> words, String right) {
    return run(words, right, Child.MAX_CHARS);
  }

  String run(List<String> words, String right, int maxChars) {
    try (Child child = start(words, maxChars)) {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      int shown = 0;
      while (!child.awaitEnd(PROMPT_DELAY)) {
        if (System.nanoTime() - deadline > 0) {
          throw new Failure("kubectl " + words.getFirst() + " got no answer from the API server");
        }
        // A credential plugin may be waiting for the user to follow its instructions.
        String error = child.error();
        err.append(error.substring(shown)).flush();
        shown = error.length();
      }
      if (child.exitCode() != 0) {
        throw failure(child, right);
      }
      return child.output();
    }
  }

  /** Explains why kubectl has failed. */
  static RuntimeException failure(Child child, String right) {
    // Log lines of retries come first, and a hint at --help may follow the cause.
    List<String> lines =
        child.error().lines().filter(line -> !line.isBlank() && !line.startsWith("See '")).toList();
    String cause =
        lines.isEmpty() ? "exit code " + child.exitCode() : Table.shown(lines.getLast().strip());
    return cause.contains(" is forbidden: User ")
        ? new Forbidden("you need the permission to " + right + " (kubectl: " + cause + ")")
        : new Failure("kubectl: " + cause);
  }
}
