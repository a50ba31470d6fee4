package dev.starling.speaker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WatchdogTest {
  private final AtomicLong turned = new AtomicLong(-5);
  private final Watchdog watchdog = new Watchdog(turned::get, cause -> {});

  @Test
  void aLoopThatStandsStillForTenLooksIsStuck() {
    assertThat(watchdog.look()).isFalse();
    for (int i = 1; i < Watchdog.LOOKS; i++) {
      assertThat(watchdog.look()).as("look %d", i).isFalse();
    }
    assertThat(watchdog.look()).isTrue();
  }

  @Test
  void aStuckLoopIsReportedOnce() {
    List<Throwable> reported = new ArrayList<>();
    var ticked = new Watchdog(turned::get, reported::add);
    for (int i = 0; i < 3 * Watchdog.LOOKS; i++) {
      ticked.tick();
    }
    assertThat(reported)
        .extracting(Throwable::getMessage)
        .containsExactly("the event loop is stuck");
  }

  @Test
  void oneTurnIsEnough() {
    for (int i = 0; i < 100; i++) {
      if (i % Watchdog.LOOKS == 0) {
        turned.incrementAndGet();
      }
      assertThat(watchdog.look()).isFalse();
    }
  }
}
