package dev.starling.kube.pipeline;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Checks whether every member holds the newest key. A check that throws counts as "no", so that no
 * key is rotated.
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
