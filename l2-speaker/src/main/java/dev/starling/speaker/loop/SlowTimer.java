package dev.starling.speaker.loop;

import dev.starling.membership.threads.GuardedExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The thread "timer", which runs the speaker's slow polls in one wake-up. A task must end within a
 * fraction of the interval, because the {@link Watchdog} is one of them. Runs that a pause of the
 * process has cost are not made up. Thread-safe.
 */
public final class SlowTimer implements AutoCloseable {
  /** The time between two runs of the tasks. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
  private final GuardedExecutor thread;

  /** Starts the thread. */
  public SlowTimer(Consumer<Throwable> fatalErrors) {
    thread = new GuardedExecutor("timer", fatalErrors);
    thread.schedule(this::tick, INTERVAL.toMillis());
  }

  private void tick() {
    long beganNanos = System.nanoTime();
    tasks.forEach(Runnable::run);
    long restMillis = INTERVAL.minusNanos(System.nanoTime() - beganNanos).toMillis();
    thread.schedule(this::tick, Math.max(restMillis, INTERVAL.toMillis() / 2));
  }

  /** Runs {@code task} in every interval from now on. */
  public void add(Runnable task) {
    tasks.add(task);
  }

  @Override
  public void close() {
    thread.close();
  }
}
