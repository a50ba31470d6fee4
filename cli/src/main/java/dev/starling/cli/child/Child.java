package dev.starling.cli.child;

import dev.starling.cli.Failure;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A child process whose output is collected. It ends when it is closed or the JVM shuts down. */
public final class Child implements AutoCloseable {
  /** The Pods of a thousand speakers fit. Further output is dropped. */
  public static final int MAX_CHARS = 12 * 1024 * 1024;

  private static final Duration END_LIMIT = Duration.ofSeconds(2);
  private static final Set<Child> RUNNING = new HashSet<>();
  private static volatile boolean shuttingDown;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(Child::closeAll, "end-children"));
  }

  private final Process process;
  private final Output output;
  private final Output error;

  private Child(Process process, int maxChars) {
    this.process = process;
    output = new Output(process.inputReader(StandardCharsets.UTF_8), maxChars);
    error = new Output(process.errorReader(StandardCharsets.UTF_8), MAX_CHARS);
  }

  /** Standard input is inherited: a credential plugin may prompt for a password. */
  public static Child start(List<String> words, int maxChars) throws IOException {
    synchronized (RUNNING) {
      if (shuttingDown) {
        throw interrupted();
      }
      Child child =
          new Child(
              new ProcessBuilder(words).redirectInput(ProcessBuilder.Redirect.INHERIT).start(),
              maxChars);
      RUNNING.add(child);
      return child;
    }
  }

  public static boolean isShuttingDown() {
    return shuttingDown;
  }

  /** Restores the thread's interrupt, and returns the failure that ends the command. */
  public static Failure interrupted() {
    Thread.currentThread().interrupt();
    return new Failure("interrupted");
  }

  /** Returns whether the process has ended within the limit; its output is then complete. */
  public boolean awaitEnd(Duration limit) {
    try {
      if (!process.waitFor(limit)) {
        return false;
      }
      output.reader.join(END_LIMIT);
      error.reader.join(END_LIMIT);
      return true;
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  public int exitCode() {
    return process.exitValue();
  }

  public String output() {
    return output.text();
  }

  public String error() {
    return error.text();
  }

  /** Ends the descendants too: kubectl may be a wrapper script, or run a credential plugin. */
  @Override
  public void close() {
    Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    // The local port is free only when the process is gone, so an interrupt must not end the wait.
    process.onExit().completeOnTimeout(process, END_LIMIT.toMillis(), TimeUnit.MILLISECONDS).join();
    synchronized (RUNNING) {
      RUNNING.remove(this);
    }
  }

  private static void closeAll() {
    synchronized (RUNNING) {
      shuttingDown = true;
      List.copyOf(RUNNING).forEach(Child::close);
    }
  }

  /** Drains a pipe, so that the process never blocks on it. */
  private static final class Output {
    private final StringBuilder text = new StringBuilder();
    private final int maxChars;
    private final Thread reader;

    Output(Reader pipe, int maxChars) {
      this.maxChars = maxChars;
      reader = Thread.ofPlatform().daemon().name("child-output").start(() -> drain(pipe));
    }

    synchronized String text() {
      return text.toString();
    }

    private synchronized void append(char[] chars, int count) {
      text.append(chars, 0, Math.min(count, maxChars - text.length()));
    }

    private void drain(Reader pipe) {
      char[] chars = new char[8_192];
      try (pipe) {
        for (int count = pipe.read(chars); count >= 0; count = pipe.read(chars)) {
          append(chars, count);
        }
      } catch (IOException _) {
        // The process was ended; the exit code reports that.
      }
    }
  }
}
