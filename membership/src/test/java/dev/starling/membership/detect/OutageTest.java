package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Silence that is no failure of the silent member: a firewall, or an outage of the observer. */
class OutageTest {
  private static final long MS = 1_000_000;
  private static final StallPolicy GRACE = new StallPolicy(3_000 * MS, false);

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 9})
  void aHostThatAnswersOnlyArpIsNotSuspectedAndKeepsItsLease(int size) {
    forSeeds(
        size,
        GRACE,
        net -> {
          firewall(net, net.member(1));
          for (int i = 0; i < 100; i++) {
            net.runForMillis(10);
            assertThat(net.members).allMatch(net::leaseHeld);
          }
          assertThat(net.suspicions).isEmpty();
        });
  }

  @Test
  void anEarlyEvictionEndsTheSilenceAsASilentHost() {
    forSeeds(
        3,
        GRACE,
        net -> {
          MemberId dead = net.member(2);
          net.passes = (from, to) -> !from.equals(dead) && !to.equals(dead);
          net.runForMillis(140);
          assertThat(net.suspicions).isEmpty();
          net.install(net.members.subList(0, 2), net.members.subList(0, 2));
          assertThat(net.phases)
              .containsEntry(List.of(net.member(0), dead), Stall.Phase.HOST_SILENT);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {150, 170, 190, 210, 250, 290})
  void reportsFromAPauseOfTheSwitchEvictNoMember(int millis) {
    for (int size : List.of(3, 5, 9)) {
      forSeeds(
          size,
          StallPolicy.OFF,
          net -> {
            net.passes = (_, _) -> false;
            net.runForMillis(millis);
            net.passes = (_, _) -> true;
            net.runForMillis(700);
            assertThat(net.suspicions).isEmpty();
            assertThat(net.members).allMatch(net::leaseHeld);
          });
    }
  }

  @Test
  void aCoordinatorThatWakesReadsItsWholeBacklogBeforeItActs() {
    forSeeds(
        5,
        StallPolicy.OFF,
        net -> {
          MemberId coordinator = net.member(0);
          MemberId late = net.member(1);
          net.pausedUntilNanos.put(coordinator, net.nowNanos + 500 * MS);
          net.pausedUntilNanos.put(late, net.nowNanos + 300 * MS);
          net.runForMillis(1_000);
          assertThat(net.suspicions).noneMatch(suspicion -> suspicion.by().equals(coordinator));
        });
  }

  @Test
  void silentWitnessesDelayASuspicionForALimitedTimeAndRenewNoLease() {
    forSeeds(
        2,
        GRACE,
        net -> {
          MemberId self = net.member(0);
          net.passes = (_, _) -> false;
          for (int millis = 100; millis < 2_000; millis += 25) {
            net.at(millis * MS, () -> net.judge(self, net.member(1), Stall.Finding.WITNESS_SILENT));
          }
          net.runForMillis(600);
          assertThat(net.suspicions).noneMatch(suspicion -> suspicion.by().equals(self));
          assertThat(net.leaseHeld(self)).isFalse();
          net.runForMillis(110);
          assertThat(net.suspicions).anyMatch(suspicion -> suspicion.by().equals(self));
        });
  }

  /** The peer has evicted this member meanwhile, so its kernel must not stand in for it. */
  @Test
  void aKernelThatAnswersAfterAnOutageRenewsNoLease() {
    forSeeds(
        2,
        GRACE,
        net -> {
          MemberId self = net.member(0);
          net.passes = (_, _) -> false;
          for (int millis = 100; millis < 400; millis += 25) {
            net.at(millis * MS, () -> net.judge(self, net.member(1), Stall.Finding.WITNESS_SILENT));
          }
          net.runForMillis(400);
          net.answersArp = (_, _) -> true;
          net.runForMillis(500);
          assertThat(net.phases).containsEntry(List.of(self, net.member(1)), Stall.Phase.STALLED);
          assertThat(net.leaseHeld(self)).isFalse();
        });
  }

  private static void firewall(DetectorNet net, MemberId member) {
    net.passes = (_, to) -> !to.equals(member);
    net.answersArp = (_, _) -> true;
  }

  /** The members' rounds are out of step. */
  private static void forSeeds(int size, StallPolicy policy, Consumer<DetectorNet> test) {
    LongStream.of(Seeds.of(20))
        .forEach(
            seed -> {
              var net = new DetectorNet(size, seed);
              net.stallPolicy(policy);
              var random = new SplittableRandom(seed);
              for (MemberId member : net.members) {
                net.pausedUntilNanos.put(member, net.nowNanos + random.nextLong(50 * MS, 100 * MS));
              }
              net.runForMillis(1_500 + random.nextInt(50));
              test.accept(net);
            });
  }
}
