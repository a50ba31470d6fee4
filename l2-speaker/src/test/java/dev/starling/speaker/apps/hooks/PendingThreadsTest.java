package dev.starling.speaker.apps.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingThreadsTest {
  private final PendingThreads threads = new PendingThreads();
  private final List<String> started = new ArrayList<>();
  private boolean refused = true;

  @Test
  void refusedThreadsStartLaterOnceAndInOrder() {
    threads.add(thread("release"));
    threads.start(0);
    threads.add(thread("claim"));
    threads.start(nanosAt(4));
    assertThat(started).isEmpty();

    refused = false;
    threads.start(nanosAt(5));
    threads.start(nanosAt(6));
    assertThat(started).containsExactly("release", "claim");
  }

  @Test
  void onlyAnUnbrokenShortageEndsTheSpeaker() {
    threads.add(thread("first"));
    threads.start(0);
    refused = false;
    threads.start(nanosAt(1));

    refused = true;
    threads.add(thread("second"));
    threads.start(nanosAt(20));
    threads.start(nanosAt(30));
    assertThatThrownBy(() -> threads.start(nanosAt(31))).hasMessageContaining("for 10 s: no task");
  }

  private Thread thread(String name) {
    return new Thread(() -> {}) {
      @Override
      public void start() {
        if (refused) {
          throw new OutOfMemoryError("no task");
        }
        started.add(name);
      }
    };
  }

  private static long nanosAt(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
