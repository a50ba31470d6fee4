package dev.starling.kube.pipeline;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tells the automatic rotation of the cluster key, at intervals, whether every member holds the
 * newest key. The leader writes a new key only after a yes, so without this check no key would be
 * rotated.
 *
 * <p>A check that throws counts as a no. The writer keeps the last answer, so an earlier yes would
 * otherwise stay in force, and the leader could rotate again while n3 still lacks the previous key.
 * {@code KeyConvergenceCheckTest} shows that.
 *
 * @param settled the check
 * @param told receives each result
 * @param broken receives the exception of a failed check
 */
record KeyConvergenceCheck(
    BooleanSupplier settled, Consumer<Boolean> told, Consumer<Throwable> broken)
    implements Runnable {
  @Override
  public void run() {
    try {
      boolean answer = false;
      try {
        answer = settled.getAsBoolean();
      } finally {
        told.accept(answer);
      }
    } catch (RuntimeException | Error e) {
      broken.accept(e);
    }
  }
}
