package dev.starling.membership.detect;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever lacks processor time, again and again, is not taken for dead so soon. */
class StarvationDetectorTest {
  private static final long MS = 1_000_000;
  private static final int PAUSE_MILLIS = 100;

  private final DetectorNet net = new DetectorNet(5, 7);
  private final MemberId busy = net.member(2);

  @Test
  void whoOftenPausesMayBeSilentForFourTimeouts() {
    pause(3, PAUSE_MILLIS);

    assertThat(millisUntilSuspected()).isBetween(740L, 870L);
  }

  @Test
  void aPauseOrTwoChangeNothing() {
    pause(2, PAUSE_MILLIS);

    assertThat(millisUntilSuspected()).isLessThan(230);
  }

  @Test
  void afterTenCalmSecondsAllIsAsBefore() {
    pause(3, PAUSE_MILLIS);
    net.runForMillis(10_200);

    assertThat(millisUntilSuspected()).isLessThan(230);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 600})
  void itsLongPausesAreForgivenAsWell(int millis) {
    pause(3, PAUSE_MILLIS);
    pause(20, millis);

    assertThat(net.suspicions).isEmpty();
  }

  @Test
  void itStillFindsTheDeadInTimeWhenItWasNotLateMeanwhile() {
    var pair = new DetectorNet(2, 7);
    MemberId dead = pair.member(0);
    pause(pair, pair.member(1), 3, PAUSE_MILLIS);

    assertThat(millisUntilSuspected(pair, dead)).isLessThan(230);
  }

  /** What is forgiven of a silence and the four timeouts must not add up for ever. */
  @ParameterizedTest
  @ValueSource(ints = {100, 250})
  void itFindsTheDeadThoughItGoesOnPausing(int millis) {
    var pair = new DetectorNet(2, 7);
    MemberId dead = pair.member(0);
    MemberId strained = pair.member(1);
    pause(pair, strained, 3, millis);
    for (int i = 0; i < 20; i++) {
      pair.at(i * (millis + 50L) * MS, () -> pauseNow(pair, strained, millis));
    }

    assertThat(millisUntilSuspected(pair, dead)).isBetween(700L, 850L + 3L * millis);
  }

  @Test
  void whoIsAloneIsNotStrained() {
    pause(3, PAUSE_MILLIS);
    assertThat(net.isStrained(busy)).isTrue();
    net.install(List.of(busy), List.of(busy));
    assertThat(net.isStrained(busy)).isFalse();
  }

  /** In a split the smaller side must not be done before the larger one. */
  @Test
  void aStrainedMemberIsGivenUpLaterThanReported() {
    var subjects = new Subjects(DetectorSettings.standard());
    subjects.observe(new TreeSet<>(Set.of(busy)), net.members, 0);
    subjects.heardOfStarvation(busy, true, 0);
    ObservedMember subject = requireNonNull(subjects.get(busy));
    subject.markSilentIfTimedOut(800 * MS, subjects.timeoutNanos(subject));

    assertThat(subjects.isSilent(busy)).isTrue();
    assertThat(subjects.isLongSilent(busy, 1_599 * MS)).isFalse();
    assertThat(subjects.isLongSilent(busy, 1_600 * MS)).isTrue();
  }

  @Test
  void theEndOfAStrainIsNoPauseOfWhoHearsOfIt() {
    var subjects = new Subjects(DetectorSettings.standard());
    subjects.observe(new TreeSet<>(Set.of(busy)), net.members, 0);
    for (long nowNanos = 400 * MS; nowNanos <= 700 * MS; nowNanos += 100 * MS) {
      subjects.heardOfStarvation(busy, true, nowNanos);
      subjects.heardOfStarvation(busy, false, nowNanos);
      subjects.ticked(nowNanos, nowNanos);
    }

    assertThat(subjects.isStrained()).isFalse();
    assertThat(subjects.lastHeardNanos(busy)).isZero();
  }

  @Test
  void aPauseIsOneWhoeverHasEasedMeanwhile() {
    var subjects = new Subjects(DetectorSettings.standard());
    MemberId other = net.member(0);
    subjects.observe(new TreeSet<>(Set.of(busy, other)), net.members, 0);
    subjects.heardOfStarvation(busy, true, 0);
    subjects.heardOfStarvation(busy, false, 400 * MS);
    subjects.ticked(50 * MS, 400 * MS);

    assertThat(subjects.lastHeardNanos(other)).isEqualTo(350 * MS);
  }

  @Test
  void aCollectionOfTheHeapIsNoStrain() {
    var strain = new StarvationDetector(DetectorSettings.standard());
    for (int i = 0; i < 5; i++) {
      strain.ticked(49 * MS, i * 100L * MS);
    }
    assertThat(strain.isStarved()).isFalse();
    for (int i = 5; i < 8; i++) {
      strain.ticked(50 * MS, i * 100L * MS);
    }
    assertThat(strain.isStarved()).isTrue();
  }

  @Test
  void aPauseThatWasAnnouncedIsBorneAndThenAllIsAsBefore() {
    net.announcePause(busy, true);
    pause(1, 600);
    assertThat(net.suspicions).isEmpty();
    assertThat(net.isStrained(busy)).isFalse();

    net.announcePause(busy, false);
    net.runForMillis(1_000);
    assertThat(millisUntilSuspected()).isLessThan(230);
  }

  private void pause(int times, int millis) {
    pause(net, busy, times, millis);
  }

  private static void pause(DetectorNet of, MemberId member, int times, int millis) {
    of.runForMillis(500);
    for (int i = 0; i < times; i++) {
      pauseNow(of, member, millis);
      of.runForMillis(1_000);
    }
  }

  private static void pauseNow(DetectorNet of, MemberId member, int millis) {
    of.pausedUntilNanos.put(member, of.nowNanos + millis * MS);
  }

  private long millisUntilSuspected() {
    return millisUntilSuspected(net, busy);
  }

  /** After the death of {@code member}. */
  static long millisUntilSuspected(DetectorNet of, MemberId member) {
    of.passes = (from, to) -> !from.equals(member) && !to.equals(member);
    long since = of.nowNanos;
    of.runForMillis(3_000);
    return of.suspicions.stream()
        .filter(suspicion -> suspicion.of().equals(member))
        .mapToLong(suspicion -> (suspicion.nanos() - since) / MS)
        .min()
        .orElseThrow();
  }
}
