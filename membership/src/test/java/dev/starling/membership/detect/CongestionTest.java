package dev.starling.membership.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that read more slowly than they are asked, though their clocks strike in time. */
class CongestionTest {
  private static final long MS = 1_000_000;

  /** Fifty signals a second, where eighty come at rest. */
  private static final long SLOW_NANOS = 20 * MS;

  /** The seed of {@link #aCrowdThatStartsCongestedSuspectsLiveMembersAndRecovers}. */
  private static final long KNOWN_FINDING = 16;

  private final DetectorNet net = new DetectorNet(5, 7);
  private final MemberId slow = net.member(2);

  /** At rest 80 signals a second come to each of five, and up to 160 to each of more. */
  @ParameterizedTest
  @CsvSource({"5, 50, 0", "9, 50, 0", "20, 50, 0", "5, 50, 1000", "9, 100, 1000", "20, 100, 1000"})
  void queuesStayShortAndNobodyIsSuspected(int size, int readEachSecond, int afterMillis) {
    for (long seed : Seeds.of(10)) {
      if (seed == KNOWN_FINDING && size == 20 && afterMillis == 0) {
        continue;
      }
      var all = new DetectorNet(size, seed);
      all.runForMillis(afterMillis);
      all.members.forEach(member -> all.readingNanos.put(member, 1_000 * MS / readEachSecond));

      all.runForMillis(5_000);

      assertThat(all.suspicions).as("seed %d", seed).isEmpty();
      assertThat(all.members.stream().map(all::backlogNanos))
          .as("seed %d", seed)
          .allMatch(nanos -> nanos < 800 * MS);
    }
  }

  /** A known finding: the queues grow while the congestion lasts, and IPs move without need. */
  @Test
  void aCrowdThatStartsCongestedSuspectsLiveMembersAndRecovers() {
    var all = new DetectorNet(20, KNOWN_FINDING);
    all.members.forEach(member -> all.readingNanos.put(member, SLOW_NANOS));
    all.runForMillis(5_000);
    assertThat(all.suspicions).isNotEmpty();

    all.readingNanos.clear();
    // The queues hold 5 s of signals by now.
    all.runForMillis(8_000);
    all.suspicions.clear();
    all.runForMillis(2_000);

    assertThat(all.suspicions).isEmpty();
    assertThat(all.members).allMatch(all::leaseHeld);
  }

  @Test
  void lateRepliesOfOthersExcuseAMemberWhoseLastReplyWasPrompt() {
    var all = new DetectorNet(5, 359_913_654);
    all.runForMillis(1_000);
    all.members.forEach(member -> all.readingNanos.put(member, SLOW_NANOS));
    all.runForMillis(1_000);

    assertThat(all.suspicions).isEmpty();
  }

  @Test
  void theDelayIsToldForAsLongAsItLasts() {
    congest();
    assertThat(net.delayNanos(slow)).isBetween(100 * MS, 800 * MS);
    assertThat(net.delayNanos(net.member(0))).as("of one beside it").isZero();

    net.readingNanos.clear();
    net.runForMillis(1_000);

    assertThat(net.members.stream().map(net::delayNanos)).containsOnly(0L);
    assertThat(net.members).allMatch(net::leaseHeld);
    assertThat(millisUntilSuspected(slow)).isLessThan(230);
  }

  @Test
  void aSlowMemberThatDiesIsFoundAfterFourTimeouts() {
    congest();

    assertThat(millisUntilSuspected(slow)).isBetween(600L, 870L);
  }

  @Test
  void anotherThatDiesBesideItIsFoundAsSoonAsEver() {
    congest();

    assertThat(millisUntilSuspected(net.member(3))).isLessThan(230);
  }

  @Test
  void whoHasJustStartedWaitsFourTimeoutsForItsFirstAnswers() {
    List<MemberId> two = net.members.subList(0, 2);
    var lone = new LoneDetector(DetectorSettings.standard(), two.subList(0, 1));
    lone.dead.add(two.getLast());
    lone.install(two);

    lone.runForNanos(790 * MS);
    assertThat(lone.suspected).isEmpty();
    lone.runForNanos(20 * MS);
    assertThat(lone.suspected).containsExactly(two.getLast());
  }

  @Test
  void whoKeepsUpWaitsOneTimeoutForANewcomer() {
    var lone = new LoneDetector(DetectorSettings.standard(), net.members.subList(0, 2));
    lone.runForNanos(500 * MS);
    lone.dead.add(slow);
    lone.install(net.members.subList(0, 3));

    lone.runForNanos(210 * MS);

    assertThat(lone.alerted).containsOnly(slow);
  }

  private void congest() {
    // Routine heartbeats would bypass the queue.
    net.batching.clear();
    net.runForMillis(1_000);
    net.readingNanos.put(slow, SLOW_NANOS);
    net.runForMillis(3_000);
    assertThat(net.suspicions).isEmpty();
  }

  private long millisUntilSuspected(MemberId dead) {
    return StarvationDetectorTest.millisUntilSuspected(net, dead);
  }
}
