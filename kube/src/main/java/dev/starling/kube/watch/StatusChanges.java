package dev.starling.kube.watch;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a listener when a kind's state, error or completeness changes. Thread-safe.
 *
 * <p>The allocator pauses while a watch is lost or has left objects out, and must learn at once
 * when that ends. The {@link Reflector} checks after every event, so without this filter each event
 * of a busy kind would wake the listener. {@code
 * ReflectorIT.aListenerRunsForEachChangeOfTheStateAndNotForEvents} shows that.
 */
final class StatusChanges {
  private record Summary(KindStatus.State state, @Nullable String error, boolean complete) {}

  private Runnable listener = () -> {};
  private @Nullable Summary last;

  synchronized void setListener(Runnable next) {
    listener = next;
  }

  /** Reads the status under the lock, so that an older one cannot replace a newer one. */
  synchronized void check(Supplier<KindStatus> source) {
    KindStatus status = source.get();
    var now = new Summary(status.state(), status.lastError(), status.leftOut() == 0);
    if (!now.equals(last)) {
      last = now;
      listener.run();
    }
  }
}
