package dev.starling.cli.drain;

import dev.starling.cli.Failure;
import dev.starling.status.control.ControlRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets one drain at a time check its forecast and move its IPs.
 *
 * <p>Suppose that n1 and n2 drain at once. Each would find that the other can take the IPs. So each
 * raises a flag, and then reads the other's. If both are raised, n2 lowers its own, because its
 * name sorts later, and checks its forecast only when n1 has finished. See {@code TurnTest}.
 */
public final class Turn implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** The flags of all nodes. A flag falls by itself if it is not raised again. */
  public interface Flags {
    /** For a drain that needs no turn. */
    Flags NONE =
        new Flags() {
          @Override
          public List<String> raise() {
            return List.of();
          }

          @Override
          public void lower() {}
        };

    /** Raises this node's flag, and then returns the nodes whose flag may be raised too. */
    List<String> raise();

    void lower();
  }

  private final Flags flags;
  private final String node;
  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable Thread renewal;

  Turn(Flags flags, String node) {
    this.flags = flags;
    this.node = node;
  }

  /**
   * Waits for the turn, and returns the nodes that still block it at the end of the limit.
   *
   * @param waiting hears of the rivals once, if there are any
   */
  List<String> take(Duration limit, Consumer<List<String>> waiting) {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    for (boolean first = true; ; first = false) {
      List<String> rivals = flags.raise();
      if (rivals.isEmpty()) {
        renewal = Thread.ofPlatform().daemon().start(this::renew);
      }
      if (rivals.isEmpty() || System.nanoTime() - deadlineNanos >= 0) {
        return rivals;
      }
      if (rivals.stream().anyMatch(it -> it.compareTo(node) < 0)) {
        flags.lower();
      }
      if (first) {
        waiting.accept(rivals);
      }
      var _ = awaitEnd(PAUSE);
    }
  }

  private void renew() {
    while (!awaitEnd(ControlRequest.TURN_LEASE.dividedBy(5))) {
      ignoreFailure(flags::raise);
    }
  }

  private boolean awaitEnd(Duration limit) {
    try {
      return ended.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted while waiting for another drain; nothing has changed");
    }
  }

  @Override
  public void close() {
    ended.countDown();
    try {
      if (renewal != null) {
        renewal.join(ControlRequest.TURN_LEASE);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    ignoreFailure(flags::lower);
  }

  /* The drain may have been made by now, and a speaker that restarts will answer again. */
  private static void ignoreFailure(Runnable request) {
    try {
      request.run();
    } catch (Failure _) {
      // The flag falls by itself.
    }
  }
}
