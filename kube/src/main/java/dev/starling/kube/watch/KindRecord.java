package dev.starling.kube.watch;

import dev.starling.kube.watch.KindStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * The watch state and the counters of one kind. The {@link Reflector}'s thread writes them, and the
 * threads of the status and the metrics read them as a {@link KindStatus}. The lock makes each
 * reading consistent, and lets no reader wait for the reflector, which blocks on the network.
 */
final class KindRecord {
  private final String name;
  private final Runnable stateChanged;
  private State state = State.STARTING;
  private long sinceMillis = System.currentTimeMillis();
  private long lists;
  private long watches;
  private @Nullable String lastError;
  private boolean answered;

  /** {@code stateChanged} must not block. */
  KindRecord(String name, Runnable stateChanged) {
    this.stateChanged = stateChanged;
    this.name = name;
  }

  synchronized void listed() {
    lists++;
  }

  synchronized void watched() {
    watches++;
  }

  /** {@code byServer} becomes {@link KindStatus#answered}. */
  synchronized void failed(String why, boolean byServer) {
    answered = byServer;
    lastError = why;
  }

  synchronized void become(State next) {
    if (state != next) {
      state = next;
      sinceMillis = System.currentTimeMillis();
      stateChanged.run();
    }
  }

  /** Records the error, and marks this kind as lost unless it is still starting. */
  synchronized void lose(String why, boolean byServer) {
    failed(why, byServer);
    if (state != State.STARTING) {
      become(State.LOST);
    }
  }

  synchronized KindStatus status(int objects, long dropped, int leftOut) {
    return new KindStatus(
        name, state, objects, dropped, leftOut, sinceMillis, lists, watches, lastError, answered);
  }
}
