package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.seeds.Seeds;
import dev.starling.membership.HostProbeStatus.Kernel;
import dev.starling.membership.HostProbeStatus.State;
import dev.starling.membership.MemberId;
import dev.starling.membership.detect.DetectorNet.Suspicion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The host probe, on virtual time. The victim is the last member. */
class HostProbeTest {
  private static final long MS = 1_000_000;
  private static final int SEEDS = 40;

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 12})
  @Tag("exhaustive")
  void aDeadHostIsSuspectedLongBeforeItsLeaseEnds(int size) {
    long[] millis =
        LongStream.range(0, 100)
            .map(
                seed -> {
                  DetectorNet net = steady(size, seed);
                  long took = millisToFind(net, victim(net));
                  assertThat(net.suspicions.getFirst().permitHeld()).isTrue();
                  assertThat(net.suspicions.getFirst().silent()).isFalse();
                  return took;
                })
            .sorted()
            .toArray();

    assertThat(millis[0]).isGreaterThanOrEqualTo(30);
    assertThat(millis[50]).isLessThanOrEqualTo(size == 3 ? 58 : 53);
    assertThat(millis[99]).isLessThanOrEqualTo(88);
  }

  @Test
  void twoHostsThatDieTogetherAreBothFoundEarly() {
    forSeeds(
        net -> {
          List<MemberId> dead = net.members.subList(3, 5);
          net.passes = (from, to) -> !dead.contains(from) && !dead.contains(to);
          net.runForMillis(125);
          assertThat(net.suspicions.stream().map(Suspicion::of).distinct())
              .containsExactlyInAnyOrderElementsOf(dead);
          assertThat(net.suspicions).noneMatch(suspicion -> dead.contains(suspicion.by()));
        });
  }

  @Test
  void noProbeIsSentAtRest() {
    DetectorNet net = steady(5, 1);
    long probes = probes(net);
    long sent = net.sent;

    net.runForMillis(60_000);

    assertThat(probes(net)).isEqualTo(probes).isPositive();
    assertThat(net.sent - sent).as("80 heartbeats a second from each").isEqualTo(5 * 80 * 60);
  }

  @Test
  void aPausedSpeakerOnALivingHostGetsItsTimeoutAndNoMore() {
    forSeeds(
        net -> {
          long start = net.nowNanos;
          net.pausedUntilNanos.put(victim(net), start + 1_000 * MS);
          net.runForMillis(210);
          Suspicion first = net.suspicions.getFirst();
          assertThat(first.nanos() - start).isBetween(150 * MS, 205 * MS);
          assertThat(first.silent()).isTrue();
          assertThat(first.permitHeld()).isFalse();
          assertThat(reports(net)).isZero();
        });
  }

  @Test
  void aStrainedMemberKeepsItsLongTimeoutUntilItsHostDies() {
    forSeeds(
        net -> {
          net.announcePause(victim(net), true);
          net.runForMillis(200);
          net.pausedUntilNanos.put(victim(net), net.nowNanos + 5_000 * MS);
          net.runForMillis(400);
          assertThat(net.suspicions).isEmpty();
          assertThat(millisToFind(net, victim(net))).isLessThan(90);
        });
  }

  @Test
  void observersThatAreLateDuringAProbeReportNoLivingHost() {
    forSeeds(
        net -> {
          for (int i = 0; i < 100; i++) {
            for (int member = 0; member < 5; member++) {
              MemberId late = net.member(member);
              long forNanos = (5 + (7L * i + 11L * member) % 40) * MS;
              net.at(
                  3 * MS * member, () -> net.pausedUntilNanos.put(late, net.nowNanos + forNanos));
            }
            net.runForMillis(67);
          }
          assertThat(net.hostProbe(net.member(0)).counts().checks()).isPositive();
          assertThat(reports(net)).isZero();
        });
  }

  @Test
  void aMemberThatIsCutOffReportsNoPeer() {
    forSeeds(
        net -> {
          cut(net, victim(net));
          net.runForMillis(1_000);
          assertThat(net.hostProbe(victim(net)).counts().checks()).isPositive();
          assertThat(net.hostProbe(victim(net)).counts().reports()).isZero();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {25, 35, 45, 60, 90})
  void aSwitchThatDropsAllFramesForAMomentEvictsNoMember(int millis) {
    forSeeds(
        net -> {
          net.passes = (_, _) -> false;
          net.runForMillis(millis);
          net.passes = (_, _) -> true;
          net.runForMillis(1_000);
          assertThat(net.suspicions).isEmpty();
          assertThat(millisToFind(net, victim(net))).isLessThan(90);
        });
  }

  @Test
  void halfOfTheObserversConvictNoMember() {
    forSeeds(
        net -> {
          List<MemberId> apart = net.members.subList(0, 2);
          net.passes = (from, to) -> !(apart.contains(from) && to.equals(victim(net)));
          net.runForMillis(150);
          assertThat(reports(net)).isGreaterThanOrEqualTo(2);
          assertThat(net.suspicions).isEmpty();
        });
  }

  @Test
  void aPairWaitsForTheTimeout() {
    DetectorNet net = steady(2, 1);

    assertThat(net.hostProbe(net.member(0)).state()).isEqualTo(State.TOO_FEW_PEERS);
    assertThat(millisToFind(net, victim(net))).isGreaterThanOrEqualTo(150);
  }

  @Test
  void aKernelThatNeverAnswersIsNamedAndLeftToTheTimeoutUntilItDoes() {
    DetectorNet net = new DetectorNet(5, 1, _ -> true);
    net.echoes = (_, to) -> !to.equals(victim(net));
    net.runForMillis(30_000);
    assertThat(kernelOfVictim(net)).isEqualTo(Kernel.UNANSWERED);
    long probes = probes(net);

    net.pausedUntilNanos.put(victim(net), net.nowNanos + 120 * MS);
    net.runForMillis(60_000);
    assertThat(net.suspicions).isEmpty();
    assertThat(probes(net) - probes).as("one in 10 s from each observer").isBetween(20L, 24L);

    net.echoes = (_, _) -> true;
    net.runForMillis(10_200);
    assertThat(kernelOfVictim(net)).isEqualTo(Kernel.ANSWERS);
  }

  @Test
  void aRateLimitFailsTheTest() {
    DetectorNet net = new DetectorNet(3, 1, _ -> true);
    int[] tokens = {0};
    net.echoes = (from, to) -> !to.equals(victim(net)) || tokens[0]-- > 0;
    for (int second = 0; second < 20; second++) {
      tokens[0] = 5;
      net.runForMillis(1_000);
    }

    assertThat(kernelOfVictim(net)).isEqualTo(Kernel.UNANSWERED);
  }

  @Test
  void aSpeakerThatAnswersRefutesAFirewallThatBeginsToDropTheProbes() {
    forSeeds(
        net -> {
          net.echoes = (_, to) -> !to.equals(victim(net));
          for (int i = 0; i < 100; i++) {
            net.pausedUntilNanos.put(victim(net), net.nowNanos + 20 * MS);
            net.runForMillis(107);
          }
          assertThat(kernelOfVictim(net)).isEqualTo(Kernel.UNANSWERED);

          net.pausedUntilNanos.put(victim(net), net.nowNanos + 120 * MS);
          net.runForMillis(500);
          assertThat(net.suspicions).isEmpty();
        });
  }

  @Test
  void aProbeThatDidNotLeaveDoesNotCount() {
    forSeeds(
        net -> {
          net.probeLeaves = (_, to) -> !to.equals(victim(net));
          assertThat(millisToFind(net, victim(net))).isGreaterThanOrEqualTo(145);
        });
  }

  @Test
  void aSocketThatWasNotReadToItsEndProvesNoSilence() {
    forSeeds(
        net -> {
          net.readsAllReplies = false;
          assertThat(millisToFind(net, victim(net))).isGreaterThanOrEqualTo(145);
        });
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.02, 0.1, 0.2})
  void lossConvictsNoHost(double loss) {
    DetectorNet net = steady(5, 1);
    net.loss = loss;
    net.runForMillis(120_000);

    assertThat(net.members).allMatch(member -> net.hostProbe(member).counts().checks() > 0);
    assertThat(net.members).allMatch(member -> net.hostProbe(member).verdicts().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 4})
  void oneMemberWithoutTheSettingSuspendsTheProbeAndGetsOnlyOffers(int index) {
    DetectorNet net = new DetectorNet(5, 1, i -> i != index);
    List<Signal> unreadable = new ArrayList<>();
    net.tap =
        (_, signal) -> {
          if (signal instanceof Signal.HostCall || signal instanceof Signal.HostReport) {
            unreadable.add(signal);
          }
        };
    net.runForMillis(1_000);

    assertThat(net.hostProbe(net.member(index)).state()).isEqualTo(State.OFF);
    assertThat(net.hostProbe(net.member(1)).state()).isEqualTo(State.WAITING);
    assertThat(net.hostProbe(net.member(1)).waitingFor()).containsExactly(net.member(index));
    assertThat(millisToFind(net, victim(net))).isGreaterThanOrEqualTo(150);
    assertThat(unreadable).isEmpty();
  }

  @Test
  void theProbeResumesWhenTheLastMemberWithoutTheSettingLeaves() {
    DetectorNet net = new DetectorNet(5, 1, i -> i < 4);
    net.runForMillis(1_000);
    List<MemberId> rest = net.members.subList(0, 4);
    net.install(rest, rest);
    net.pausedUntilNanos.put(victim(net), net.nowNanos + 10_000 * MS);
    net.runForMillis(500);

    assertThat(millisToFind(net, net.member(3))).isLessThan(90);
  }

  @Test
  void manyMembersAgreeDespiteLoss() {
    DetectorNet net = new DetectorNet(70, 1, _ -> true);
    net.loss = 0.1;
    net.runForMillis(2_000);

    assertThat(net.members).allMatch(member -> net.hostProbe(member).state() == State.ACTIVE);
  }

  private static void forSeeds(Consumer<DetectorNet> test) {
    LongStream.of(Seeds.of(SEEDS)).forEach(seed -> test.accept(steady(5, seed)));
  }

  /** All members have the setting, and their rounds are out of step, as real ones are. */
  private static DetectorNet steady(int size, long seed) {
    DetectorNet net = new DetectorNet(size, seed, _ -> true);
    var random = new SplittableRandom(seed);
    for (MemberId member : net.members) {
      net.pausedUntilNanos.put(member, net.nowNanos + random.nextLong(50 * MS, 100 * MS));
    }
    // After ten seconds the members send their heartbeats in turn again.
    net.runForMillis(11_000 + random.nextInt(50));
    return net;
  }

  private static MemberId victim(DetectorNet net) {
    return net.members.getLast();
  }

  private static void cut(DetectorNet net, MemberId member) {
    net.passes = (from, to) -> !from.equals(member) && !to.equals(member);
  }

  /** Cuts {@code member} off, and returns the time until the coordinator suspects it. */
  private static long millisToFind(DetectorNet net, MemberId member) {
    long start = net.nowNanos;
    cut(net, member);
    net.runForMillis(300);
    return net.suspicions.stream()
        .filter(suspicion -> suspicion.by().equals(net.member(0)) && suspicion.of().equals(member))
        .mapToLong(suspicion -> (suspicion.nanos() - start) / MS)
        .findFirst()
        .orElseThrow();
  }

  private static Kernel kernelOfVictim(DetectorNet net) {
    return net.hostProbe(net.member(0)).hosts().getOrDefault(victim(net), Kernel.TESTING);
  }

  private static long probes(DetectorNet net) {
    return net.members.stream().mapToLong(member -> net.hostProbe(member).counts().probes()).sum();
  }

  private static long reports(DetectorNet net) {
    return net.members.stream().mapToLong(member -> net.hostProbe(member).counts().reports()).sum();
  }
}
