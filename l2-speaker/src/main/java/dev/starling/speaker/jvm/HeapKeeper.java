package dev.starling.speaker.jvm;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused heap to the kernel (decision 13). A collection stops all threads for 20 ms of CPU
 * time or more, which looks like a failure on a starved node, so it waits for a spare core. A
 * nearly full heap cannot wait; the peers are then warned of the pause (decision 29).
 */
public final class HeapKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(HeapKeeper.class);
  private static final long LOOK_SECONDS = 5;
  private static final int TRIES = 10;
  private static final long RETRY_MILLIS = 200;

  private final Semaphore hints = new Semaphore(0);
  private final BooleanSupplier calm;
  private final Consumer<Boolean> notice;
  private final Duration timeout;
  private final HeapGrowth growth;

  /**
   * @param calm whether the speaker has nothing else to do
   * @param notice tells the others that a pause is ahead, or over
   * @param timeout after which its silence is taken for death
   */
  public HeapKeeper(BooleanSupplier calm, Consumer<Boolean> notice, Duration timeout) {
    this.calm = calm;
    this.notice = notice;
    this.timeout = timeout;
    growth = new HeapGrowth(timeout.toNanos() / 2);
  }

  /** Something that takes much memory is over. Of any thread. */
  public void hint() {
    hints.release();
  }

  /** Collects whenever that is due, until the thread is interrupted. */
  void keep() throws InterruptedException {
    Runtime jvm = Runtime.getRuntime();
    for (long second = 1; ; second++) {
      boolean hinted = hints.tryAcquire(1, TimeUnit.SECONDS);
      if (isNearlyFull()) {
        collectWithNotice();
      } else if ((hinted || second % LOOK_SECONDS == 0)
          && growth.isDue(jvm.totalMemory(), hinted)) {
        collect();
      }
    }
  }

  private boolean isNearlyFull() {
    Runtime jvm = Runtime.getRuntime();
    return growth.isNearlyFull(jvm.totalMemory(), jvm.maxMemory());
  }

  private void collectWithNotice() throws InterruptedException {
    notice.accept(true);
    try {
      // An observer that has heard no probe in this time has given this speaker up anyway.
      Thread.sleep(timeout);
      long beganNanos = System.nanoTime();
      System.gc();
      long bytes = Runtime.getRuntime().totalMemory();
      growth.collectedWithNotice(bytes);
      LOG.info(
          "the heap was nearly full: collected in {} ms, {} MiB are left in it",
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos),
          bytes >> 20);
      // Or the first probe might end the patience before the first answer has ended the silence.
      Thread.sleep(timeout);
    } finally {
      notice.accept(false);
    }
  }

  /** Collects, unless there is no good moment in some five seconds. */
  void collect() throws InterruptedException {
    for (int tries = 1; tries <= TRIES && !isNearlyFull(); tries++) {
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
