package dev.starling.speaker.apps.exec;

import dev.starling.core.health.PrivateText;
import dev.starling.settings.config.health.Program;
import dev.starling.settings.host.CommandLines;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs a program, and waits for it on the calling thread. */
public final class Launcher {
  private static final long SLICE_NANOS = 50_000_000;

  /** A program that writes much waits for each read, so the reads must follow closely. */
  private static final long WRITING_SLICE_NANOS = 500_000;

  private static final Duration KILL_WAIT = Duration.ofSeconds(1);
  private static final int SIGNALLED = 128;
  private static final int SIGNAL_MAX = 64;
  private static final String SHELL = "/bin/sh";
  private static final String OOM_SCORE = "/proc/self/oom_score_adj";
  private static final LaunchThreads PREPARING = new LaunchThreads();
  private static final LaunchThreads STARTING = new LaunchThreads();
  private static final LaunchThreads KILLING = new LaunchThreads();
  private static final LaunchThreads TIDYING = new LaunchThreads();

  /** Variables that are meant for the speaker alone. */
  private static final Pattern PRIVATE =
      Pattern.compile(
          "NOTIFY_SOCKET|JOURNAL_STREAM|MALLOC_ARENA_MAX|(WATCHDOG|LISTEN|STARLING)_.*");

  /** What happens to the background processes of a program that ends in time. */
  public enum Leftovers {
    /** All but daemons are killed, since a check would add more with each run. */
    KILL,
    KEEP
  }

  private Launcher() {}

  /**
   * Runs a program, and kills it with its descendants at the timeout or at an interrupt.
   *
   * @param variables additions to the environment
   * @param wanted is asked as late as possible, because a busy host delays the preparations
   */
  public static Exit run(
      Program program,
      Map<String, String> variables,
      Duration timeout,
      Leftovers leftovers,
      BooleanSupplier wanted)
      throws InterruptedException {
    return run(program, variables, timeout, leftovers, wanted, new Descendants());
  }

  static Exit run(
      Program program,
      Map<String, String> variables,
      Duration timeout,
      Leftovers leftovers,
      BooleanSupplier wanted,
      Descendants descendants)
      throws InterruptedException {
    boolean started = false;
    try (Output output = new Output()) {
      ProcessBuilder builder = PREPARING.call(() -> builder(program, variables, leftovers));
      builder.redirectOutput(output.target());
      descendants.mark(builder.environment());
      if (!wanted.getAsBoolean()) {
        return new Exit(Exit.Kind.WITHDRAWN, "not started");
      }
      Process process = STARTING.call(() -> start(builder, leftovers));
      started = true;
      boolean ended = false;
      try {
        ended = await(process, output, timeout);
      } finally {
        if (!ended) {
          search(KILLING, () -> descendants.killAll(process));
          var _ = process.waitFor(KILL_WAIT);
        }
      }
      if (!ended) {
        return exit(Exit.Kind.TIMEOUT, "killed after " + timeout.toMillis() + " ms", output);
      }
      if (leftovers == Leftovers.KILL) {
        search(TIDYING, () -> descendants.killLeftovers(process));
      } else {
        output.outlive();
      }
      return exit(process.exitValue(), output);
    } catch (IOException e) {
      Exit.Kind kind = !started && Shortage.explains(e) ? Exit.Kind.STARVED : Exit.Kind.ABORTED;
      return new Exit(kind, PrivateText.quoting("cannot start", "" + e.getMessage()));
    }
  }

  /** Runs a search for processes to kill, which blocks while one of them waits for a disk. */
  private static void search(LaunchThreads threads, Runnable search) {
    if (Thread.currentThread().isVirtual()) {
      try {
        var _ =
            threads.call(
                () -> {
                  search.run();
                  return true;
                });
        return;
      } catch (IOException _) {
        // No thread is left, and the processes must end all the same.
      }
    }
    search.run();
  }

  private static Process start(ProcessBuilder builder, Leftovers leftovers) throws IOException {
    Process process = builder.start();
    if (leftovers == Leftovers.KILL) {
      unprotect(process);
    }
    return process;
  }

  private static ProcessBuilder builder(
      Program program, Map<String, String> variables, Leftovers leftovers) throws IOException {
    List<String> line = CommandLines.of(program);
    ProcessBuilder builder =
        new ProcessBuilder(leftovers == Leftovers.KEEP ? unprotected(line) : line)
            .directory(new File("/"))
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> PRIVATE.matcher(name).matches());
    environment.putIfAbsent("PATH", CommandLines.PATH);
    environment.putAll(CommandLines.variablesOf(program));
    environment.putAll(variables);
    return builder;
  }

  /** A child inherits the score for the OOM killer, and might fork before a later change. */
  private static List<String> unprotected(List<String> line) throws IOException {
    if (!Files.isExecutable(Path.of(SHELL))
        || Files.readAllLines(Path.of(OOM_SCORE)).equals(List.of("0"))) {
      return line;
    }
    String script = "echo 0 2>/dev/null >" + OOM_SCORE + "; exec \"$@\"";
    return Stream.concat(Stream.of(SHELL, "-c", script, "starling"), line.stream()).toList();
  }

  /** For a check, the shell would double the cost of a run, and an early child ends with it. */
  private static void unprotect(Process process) {
    try (var score = new FileOutputStream("/proc/" + process.pid() + "/oom_score_adj")) {
      score.write('0');
    } catch (IOException _) {
      // The process has ended.
    }
  }

  /** A pause of the host uses up only one slice of the timeout. */
  private static boolean await(Process process, Output output, Duration timeout)
      throws IOException, InterruptedException {
    boolean ended = false;
    long slice = SLICE_NANOS;
    for (long left = timeout.toNanos(); left > 0 && !ended; ) {
      long start = System.nanoTime();
      ended = process.waitFor(Duration.ofNanos(Math.min(left, slice)));
      slice = output.drain() ? WRITING_SLICE_NANOS : SLICE_NANOS;
      left -= Math.min(System.nanoTime() - start, SLICE_NANOS);
    }
    return ended;
  }

  private static Exit exit(int code, Output output) {
    if (code == 0) {
      return new Exit(Exit.Kind.SUCCESS, "");
    }
    return code > SIGNALLED && code <= SIGNALLED + SIGNAL_MAX
        ? exit(Exit.Kind.ABORTED, "ended by signal " + (code - SIGNALLED), output)
        : new Exit(
            Exit.Kind.EXIT_CODE, PrivateText.quoting("exit code " + code, output.text()), code);
  }

  private static Exit exit(Exit.Kind kind, String cause, Output output) {
    return new Exit(kind, PrivateText.quoting(cause, output.text()));
  }
}
