package dev.starling.cli;

import dev.starling.status.answer.Answer;
import java.io.PrintWriter;

/** Where a command writes: its result to {@code out}, everything else to {@code err}. */
public record Console(PrintWriter out, PrintWriter err) {
  /** Prints an answer, and returns its exit code. */
  public int print(Answer answer) {
    out.print(answer.output());
    return answer.exitCode();
  }
}
