package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.detect.DetectorSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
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

  @Test
  void aMemberAsksAPeerThatItHasNeverHeardForItsKey() {
    var oneObserver = DetectorSettings.of(Duration.ofMillis(50), Duration.ofSeconds(2), 1);
    try (Cluster cluster = Cluster.expecting("unheard", 6, oneObserver)) {
      for (int index = 1; index <= 6; index++) {
        List<Speaker> deaf = cluster.speakers.stream().skip(1).toList();
        Speaker next = cluster.prepare(index, Cluster.KEYS, Config.Policy.standard());
        // The coordinator alone hears the greeting of a newcomer.
        deaf.forEach(each -> each.faults.loseFrom(List.of(next)));
        next.start();
        cluster.awaitViewOf(cluster.speakers);
        deaf.forEach(each -> each.faults.heal());
      }
      await()
          .atMost(Duration.ofSeconds(10))
          .untilAsserted(
              () ->
                  assertThat(cluster.speakers)
                      .flatExtracting(each -> each.membership.status().peers())
                      .noneMatch(peer -> peer.member() && peer.newestKeyId().isEmpty()));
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
