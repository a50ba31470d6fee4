package dev.starling.speaker.serve.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.speaker.loop.SlowTimer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class SystemdNotifierTest {
  private static final long SECOND = 1_000_000_000L;

  private final List<String> sent = new ArrayList<>();
  private boolean settled;
  private boolean full;
  private long turnNanos = 1;
  private String status = "settling";

  @Test
  void reportsReadyOnceWhenSettledAndEachChangeOfTheStatus() {
    SystemdNotifier notifier = notifier(0);
    notifier.tick();
    notifier.tick();
    settled = true;
    status = "active";
    notifier.tick();
    notifier.tick();
    assertThat(sent).containsExactly("STATUS=settling\n", "READY=1\nSTATUS=active\n");
  }

  @Test
  void onlyALoopThatRunsFeedsTheWatchdog() {
    SystemdNotifier notifier = notifier(15 * SECOND);
    notifier.tick();
    sent.clear();
    notifier.tick();
    assertThat(sent).isEmpty();
    turnNanos++;
    notifier.tick();
    assertThat(sent).containsExactly("WATCHDOG=1\n");
  }

  @Test
  void repeatsWhatCouldNotBeSent() {
    SystemdNotifier notifier = notifier(0);
    settled = true;
    full = true;
    notifier.tick();
    full = false;
    notifier.tick();
    assertThat(sent).containsExactly("READY=1\nSTATUS=settling\n");
  }

  @Test
  void sendsNothingAfterStopping() {
    SystemdNotifier notifier = notifier(SECOND);
    notifier.stopping(Duration.ofSeconds(2));
    settled = true;
    notifier.tick();
    assertThat(sent).singleElement().asString().startsWith("STOPPING=1\n");
  }

  @Test
  void theSlowTimerFeedsTheWatchdogOfASpeakerThatIsReady() throws InterruptedException {
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    var notifier =
        new SystemdNotifier(
            message -> messages.add(Thread.currentThread().getName() + " " + message),
            15_000_000_000L,
            new SystemdNotifier.Sources(() -> true, System::nanoTime, () -> ""));
    try (var timer = new SlowTimer(_ -> {})) {
      notifier.start(timer);

      assertThat(messages.poll(20, TimeUnit.SECONDS)).isEqualTo("systemd READY=1\nWATCHDOG=1\n");
      assertThat(messages.poll(20, TimeUnit.SECONDS)).isEqualTo("timer WATCHDOG=1\n");
    }
  }

  @Test
  void aShortWatchdogIsFedMoreOften() {
    SystemdNotifier notifier = notifier(2 * SECOND);
    settled = true;
    notifier.tick();
    assertThat(notifier.tickNanos()).isEqualTo(SECOND / 2);
  }

  @Test
  void theWatchdogOfAnotherProcessOrWithoutANumberIsIgnored() {
    Map<String, String> watched = Map.of("WATCHDOG_USEC", "2000000", "WATCHDOG_PID", "7");
    assertThat(SystemdNotifier.watchdogNanos(watched, 7)).isEqualTo(2 * SECOND);
    assertThat(SystemdNotifier.watchdogNanos(watched, 8)).isZero();
    assertThat(SystemdNotifier.watchdogNanos(Map.of("WATCHDOG_USEC", "5"), 8)).isEqualTo(5_000);
    assertThat(SystemdNotifier.watchdogNanos(Map.of("WATCHDOG_USEC", "soon"), 8)).isZero();
    assertThat(SystemdNotifier.watchdogNanos(Map.of(), 8)).isZero();
  }

  private SystemdNotifier notifier(long watchdogNanos) {
    var sources = new SystemdNotifier.Sources(() -> settled, () -> turnNanos, () -> status);
    return new SystemdNotifier(this::send, watchdogNanos, sources);
  }

  private void send(String message) throws IOException {
    if (full) {
      throw new IOException("the socket is full");
    }
    sent.add(message);
  }
}
