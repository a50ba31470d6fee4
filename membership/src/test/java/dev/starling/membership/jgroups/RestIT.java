package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import org.jgroups.protocols.TP;
import org.junit.jupiter.api.Test;

/** What a group does besides its heartbeats. */
class RestIT {
  /** Twenty rounds with two peers. */
  private static final int DATAGRAMS = 40;

  @Test
  void heartbeatsPassNoProtocolAndWakeNoTimer() {
    try (Cluster cluster = Cluster.of("resting", 3)) {
      Speaker speaker = cluster.speakers.getLast();
      TP transport = speaker.protocols().getFirst().getTransport();
      transport.getMessageStats().enable(true);
      await()
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(
              () -> {
                long opened = opened(speaker);
                long parsed = transport.getMessageStats().getNumMsgsReceived();
                long sleeps = timerSleeps(speaker);

                await().until(() -> opened(speaker) >= opened + DATAGRAMS);

                assertThat(transport.getMessageStats().getNumMsgsReceived() - parsed)
                    .isLessThan(DATAGRAMS / 8);
                assertThat(timerSleeps(speaker) - sleeps).isLessThan(DATAGRAMS / 8);
              });
      long parsed = transport.getMessageStats().getNumMsgsReceived();
      long sleeps = timerSleeps(speaker);
      cluster.speakers.getFirst().membership.broadcast(new byte[1]);
      await("a message passes the stack and starts the timer")
          .until(
              () ->
                  transport.getMessageStats().getNumMsgsReceived() > parsed
                      && timerSleeps(speaker) > sleeps);
    }
  }

  private static long opened(Speaker speaker) {
    return speaker.membership.status().counts().opened();
  }

  private static long timerSleeps(Speaker speaker) {
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
        .filter(it -> it.getThreadName().matches("Timer runner.*resting," + speaker.node()))
        .mapToLong(ThreadInfo::getWaitedCount)
        .sum();
  }
}
