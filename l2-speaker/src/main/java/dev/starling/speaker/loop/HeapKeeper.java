package dev.starling.speaker.loop;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives memory back that was needed once (decision 13). That stops all threads for 20 ms of a core
 * or more: with a tenth of one, long enough to be taken for dead. So it waits for a spare one.
 */
final class HeapKeeper {
  private static final long LOOK_SECONDS = 5;
  private static final int TRIES = 10;
  private static final long RETRY_MILLIS = 200;

  private final Semaphore hints = new Semaphore(0);
  private final BooleanSupplier calm;
  private final HeapGrowth growth;

  /**
   * @param calm whether the speaker has nothing else to do
   * @param timeout after which its silence is taken for death
   */
  HeapKeeper(BooleanSupplier calm, Duration timeout) {
    this.calm = calm;
    growth = new HeapGrowth(timeout.toNanos() / 2);
  }

  /** Something that takes much memory is over. Of any thread. */
  void hint() {
    hints.release();
  }

  /** Collects whenever that is due, until the thread is interrupted. */
  void keep() throws InterruptedException {
    while (true) {
      boolean hinted = hints.tryAcquire(LOOK_SECONDS, TimeUnit.SECONDS);
      if (growth.isDue(Runtime.getRuntime().totalMemory(), hinted)) {
        collect();
      }
    }
  }

  /** Collects, unless there is no good moment in some five seconds. */
  void collect() throws InterruptedException {
    for (int tries = 1; tries <= TRIES; tries++) {
      if (calm.getAsBoolean() && SpareCore.isThere(System::nanoTime) && calm.getAsBoolean()) {
        long beganNanos = System.nanoTime();
        System.gc();
        growth.collected(Runtime.getRuntime().totalMemory(), System.nanoTime() - beganNanos);
        return;
      }
      // By chance, or speakers that share a host would stand in one another's way each time.
      Thread.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextLong(tries * RETRY_MILLIS)));
    }
    growth.putOff();
  }
}
