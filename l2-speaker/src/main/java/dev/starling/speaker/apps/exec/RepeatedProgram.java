package dev.starling.speaker.apps.exec;

import dev.starling.settings.config.health.Program;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs the program of a check again and again, on one thread. A process that waits for a hung disk
 * survives SIGKILL, so no run starts until the killed processes of the last one have ended.
 */
public final class RepeatedProgram {
  private final Program program;
  private final Duration timeout;
  private final Predicate<ProcessHandle> runs;
  private Descendants last = new Descendants();

  public RepeatedProgram(Program program, Duration timeout) {
    this(program, timeout, Descendants::runs);
  }

  RepeatedProgram(Program program, Duration timeout, Predicate<ProcessHandle> runs) {
    this.program = program;
    this.timeout = timeout;
    this.runs = runs;
  }

  /** Runs the program once, or fails at once. */
  public Exit run() throws InterruptedException {
    for (ProcessHandle process : last.killedAtTimeout()) {
      if (runs.test(process)) {
        return new Exit(
            Exit.Kind.TIMEOUT,
            "process " + process.pid() + " of an earlier run hangs, although it was killed");
      }
    }
    last = new Descendants();
    return Launcher.run(program, Map.of(), timeout, Launcher.Leftovers.KILL, () -> true, last);
  }
}
