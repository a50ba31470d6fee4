package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.MemberId;
import dev.starling.membership.detect.DetectorSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Detection on real sockets. {@code DetectorTest} pins its times. A deaf member, a broken path and
 * a split are in {@code OwnerChaosIT} and {@code NetworkChaosIT}, which also watch the service IPs.
 */
final class DetectionIT {

  /** With this timeout the crash hint comes first, however busy the machine is. */
  private static final DetectorSettings LONG_TIMEOUT =
      DetectorSettings.of(Duration.ofMillis(50), Duration.ofSeconds(2), 4);

  @Test
  void theCrashHintEvictsAKilledProcess() {
    try (Cluster cluster = Cluster.of("crash", 5, LONG_TIMEOUT)) {

      for (int round = 0; round < 3; round++) {
        Speaker victim = cluster.speakers.get(round == 1 ? 0 : cluster.speakers.size() - 1);
        MemberId gone = victim.membership.self();
        awaitLeases(cluster);
        long start = System.nanoTime();
        victim.crash();
        cluster.speakers.remove(victim);
        cluster.awaitViewOf(cluster.speakers);
        Measured.print("port closed to view", start, cluster.speakers);

        assertThat(cluster.speakers).anySatisfy(s -> assertThat(s.suspects).contains(gone));
        assertThat(cluster.speakers)
            .as("the crash hint made the suspicion, not the timeout")
            .allSatisfy(s -> assertThat(s.suspectsBySilence).isEmpty());
        victim.close();
      }
    }
  }

  @Test
  void aMemberThatNobodyHearsIsOutAfterTheTimeout() {
    try (Cluster cluster = Cluster.of("blackhole", 5)) {
      Speaker victim = cluster.speakers.getLast();
      List<Speaker> others = cluster.without(victim);
      awaitLeases(cluster);
      long start = System.nanoTime();
      victim.faults.part(others);
      cluster.awaitViewOf(others);
      Measured.print("cut to view", start, others);
      assertThat(victim.viewSize()).as("never alone with the others' IPs").isEqualTo(5);
      assertThat(victim.membership.leaseUntilNanos() - System.nanoTime()).isNegative();
      long healed = System.nanoTime();
      victim.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("healed to view", healed, cluster.speakers);
    }
  }

  @Test
  void aRestartedSpeakerIsTakenForAnotherAtOnce() {
    try (Cluster cluster = Cluster.of("restart", 3)) {
      Speaker old = cluster.speakers.getLast();
      awaitLeases(cluster);
      old.crash();
      cluster.speakers.remove(old);
      long start = System.nanoTime();
      cluster.start(3, Cluster.KEYS);
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("restart at the same address to view", start, cluster.speakers);
      assertThat(cluster.speakers).noneMatch(speaker -> speaker.sees(old));
      old.close();
    }
  }

  @Test
  void twoSpeakersPartAndFindEachOther() {
    try (Cluster cluster = Cluster.of("pair", 2)) {
      Speaker one = cluster.speakers.getFirst();
      Speaker other = cluster.speakers.getLast();
      awaitLeases(cluster);
      long start = System.nanoTime();
      one.faults.part(List.of(other));
      other.faults.part(List.of(one));
      cluster.awaitViewOf(List.of(one));
      cluster.awaitViewOf(List.of(other));
      Measured.print("pair cut to view", start, cluster.speakers);
      long healed = System.nanoTime();
      one.faults.heal();
      other.faults.heal();
      cluster.awaitViewOf(cluster.speakers);
      Measured.print("pair healed to view", healed, cluster.speakers);
    }
  }

  /** Until every speaker may answer by the last view that it was told of, and none is strained. */
  static void awaitLeases(Cluster cluster) {
    // In its first 0.4 s a speaker bears a silence for four timeouts. So does a
    // strained one, until ten seconds after its last pause.
    await()
        .during(Duration.ofMillis(700))
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(cluster.speakers)
                    .allSatisfy(
                        s -> {
                          s.membership.viewTaken(s.view());
                          assertThat(s.membership.leaseUntilNanos() - System.nanoTime())
                              .as(s.node())
                              .isPositive();
                          assertThat(s.membership.status().strained()).as(s.node()).isFalse();
                        }));
  }
}
