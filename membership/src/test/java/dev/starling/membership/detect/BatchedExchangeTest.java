package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import dev.starling.membership.StallPolicy;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats that are read late save wake-ups, and cost neither time nor safety. */
class BatchedExchangeTest {
  private static final long MS = 1_000_000;

  private static DetectorNet atRest(int size, long seed) {
    var net = new DetectorNet(size, seed);
    net.batching.addAll(net.members);
    net.cancelsIdleChecks = true;
    net.runForMillis(4_000 + 7 * (seed % 50));
    return net;
  }

  private static void assertLeasesHold(DetectorNet net, int millis) {
    for (int i = 0; i < millis; i += 2) {
      net.runForMillis(2);
      assertThat(net.members).allMatch(net::leaseHeld);
    }
    assertThat(net.suspicions).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 30})
  void aMemberAtRestWakesOnceInEachInterval(int size) {
    for (long seed : Seeds.of(5)) {
      DetectorNet net = atRest(size, seed);
      net.stallPolicy(new StallPolicy(3_000 * MS, false));
      net.knocks.clear();
      long before = net.ticks + net.wakeUps;
      net.runForMillis(20_000);
      assertThat((net.ticks + net.wakeUps - before) / 20.0 / size).isBetween(19.5, 22.0);
      // Where not all members observe each other, two rounds may still cross now and then.
      assertThat(net.knocks).hasSizeLessThanOrEqualTo(size <= 5 ? 0 : size);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void floodedSocketsAndLongPathsCostNoLease(int size) {
    for (long seed : Seeds.of(10)) {
      DetectorNet net = atRest(size, seed);
      net.flooded.add(net.member(0));
      assertLeasesHold(net, 1_000);
      net.flooded.addAll(net.members);
      assertLeasesHold(net, 1_000);
      net.flooded.clear();
      net.delayMaxNanos = 15 * MS;
      assertLeasesHold(net, 2_000);
    }
  }

  @Test
  void oneLostHeartbeatCostsAPairNoLease() {
    for (long seed : Seeds.of(20)) {
      DetectorNet net = atRest(2, seed);
      long lost = net.sent + 1 + seed % 2;
      net.passes = (_, _) -> net.sent != lost;
      assertLeasesHold(net, 600);
    }
  }

  @Test
  void aMemberWhoseReceivingThreadHangsIsSuspected() {
    DetectorNet net = atRest(3, 1);
    net.readingNanos.put(net.member(1), 100_000 * MS);
    net.runForMillis(11_000);
    assertThat(net.suspicions).anyMatch(it -> it.of().equals(net.member(1)));
  }

  @Test
  void theLeaseEndsBeforeTheSuspicionHoweverLateAHeartbeatIsRead() {
    for (long seed : Seeds.of(200)) {
      // After a step of the clock, an arrival is dated at its reading.
      assertThat(outlivesItsEviction(seed, seed % 3 * 30 * MS)).as("seed %d", seed).isFalse();
    }
  }

  /** Shows that the test above can fail. */
  @Test
  void aTimestampThatIsTooEarlyWouldBreakTheLease() {
    assertThat(LongStream.range(0, 200).anyMatch(it -> outlivesItsEviction(it, -50 * MS))).isTrue();
  }

  private static boolean outlivesItsEviction(long seed, long stampErrorNanos) {
    var random = new SplittableRandom(seed);
    DetectorNet net = atRest(random.nextInt(2, 6), seed);
    net.stampErrorNanos = stampErrorNanos;
    net.loss = random.nextInt(3) * 0.05;
    for (int pauses = random.nextInt(4); pauses > 0; pauses--) {
      MemberId late = net.member(random.nextInt(net.members.size()));
      net.pausedUntilNanos.put(late, net.nowNanos + random.nextLong(250 * MS));
      net.runForMillis(random.nextInt(200));
    }
    net.runForMillis(random.nextInt(100));
    MemberId owner = net.member(0);
    boolean hears = random.nextBoolean();
    net.passes = (from, to) -> !from.equals(owner) && (hears || !to.equals(owner));
    net.runForMillis(2_500);
    assertThat(net.suspicions).anyMatch(it -> it.of().equals(owner));
    return net.suspicions.stream().anyMatch(it -> it.silent() && it.leaseHeld());
  }
}
