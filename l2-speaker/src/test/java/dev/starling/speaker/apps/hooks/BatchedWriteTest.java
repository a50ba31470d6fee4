package dev.starling.speaker.apps.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class BatchedWriteTest {
  private final Object lock = new Object();
  private final AtomicInteger writes = new AtomicInteger();
  private final BatchedWrite writer = new BatchedWrite(lock, writes::incrementAndGet);

  @Test
  void aSmallFileIsWrittenAfterEachChange() {
    synchronized (lock) {
      writer.changed(16);
      writer.changed(0);
      writer.flush();
      assertThat(writes).hasValue(2);
    }
  }

  @Test
  void aLargeFileIsWrittenSixteenTimesAndAfterItsLastChange() {
    synchronized (lock) {
      for (int i = 0; i <= 1_600; i++) {
        writer.changed(1_600);
      }
      assertThat(writes).hasValue(16);
    }
    await().until(() -> writes.get() == 17);
  }
}
