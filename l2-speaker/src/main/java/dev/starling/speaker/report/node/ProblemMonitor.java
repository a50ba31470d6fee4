package dev.starling.speaker.report.node;

import dev.starling.membership.Problem;
import dev.starling.speaker.log.ProblemLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the sources of problems on its own thread, merges their lists and logs the changes. */
public final class ProblemMonitor implements AutoCloseable {
  /** The limit is for each source, so that one source cannot hide the problems of another. */
  static final int MAX_PER_SOURCE = 64;

  private static final long POLL_NANOS = 500_000_000L;
  private static final Logger LOG = LoggerFactory.getLogger("dev.starling.speaker");

  private final List<Supplier<List<Problem>>> sources;
  private final ProblemLog log = new ProblemLog(LOG);
  private boolean failureLogged;
  private volatile List<Problem> current = List.of();
  private volatile boolean closed;

  /**
   * Creates a monitor that has not started.
   *
   * @param sources each returns the problems that hold now, most important first; it is called on
   *     the monitor's thread only and must not block
   */
  public ProblemMonitor(List<Supplier<List<Problem>>> sources) {
    this.sources = List.copyOf(sources);
  }

  /** Starts to poll twice a second. */
  public void start() {
    Thread.ofPlatform().daemon().name("problems").start(this::run);
  }

  /** Returns the result of the last poll, in the order of the sources. */
  public List<Problem> current() {
    return current;
  }

  @Override
  public void close() {
    closed = true;
  }

  private void run() {
    while (!closed) {
      poll(System.nanoTime());
      LockSupport.parkNanos(this, POLL_NANOS);
    }
  }

  void poll(long nowNanos) {
    List<Problem> merged = new ArrayList<>();
    for (Supplier<List<Problem>> source : sources) {
      try {
        source.get().stream().distinct().limit(MAX_PER_SOURCE).forEach(merged::add);
      } catch (RuntimeException e) {
        // An uncaught exception ends the speaker, and a diagnosis is not worth an outage.
        if (!failureLogged) {
          failureLogged = true;
          LOG.error("a diagnosis failed, so the list of problems may be incomplete", e);
        }
      }
    }
    current = List.copyOf(merged);
    log.update(merged, nowNanos);
  }
}
