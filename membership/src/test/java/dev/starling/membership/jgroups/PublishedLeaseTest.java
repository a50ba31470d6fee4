package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PublishedLeaseTest {
  private final PublishedLease lease = new PublishedLease(Long.MAX_VALUE);

  @Test
  void anExpiredLeaseStaysExpiredForAReaderWithAnEarlierTime() {
    lease.moveTo(100, 0);

    // The detector says "just ended" while its observers accuse it.
    lease.moveTo(4_999, 5_000);

    assertThat(lease.untilNanos()).isEqualTo(100);
  }

  @Test
  void showsWhatItWasMovedTo() {
    lease.moveTo(at(100), at(0));
    assertThat(lease.untilNanos()).isEqualTo(at(100));
    assertThat(lease.isValid(at(99))).isTrue();
    assertThat(lease.isValid(at(100))).isFalse();
  }

  @Test
  void isShortenedWhereItGetsAnEnd() {
    assertThat(lease.moveTo(at(100), at(0))).isTrue();
    assertThat(lease.moveTo(Long.MAX_VALUE, at(0))).isFalse();
    assertThat(lease.moveTo(Long.MAX_VALUE, at(0))).isFalse();
    assertThat(lease.moveTo(at(-1), at(0))).isTrue();
  }

  @Test
  void isShortenedWhereItEndsSoonerThanWasSaid() {
    lease.moveTo(at(100), at(0));
    assertThat(lease.moveTo(at(180), at(0))).isFalse();
    assertThat(lease.moveTo(at(180), at(0))).isFalse();
    assertThat(lease.moveTo(at(150), at(0))).isTrue();
    assertThat(lease.moveTo(at(-1), at(0))).isTrue();
  }

  @Test
  void isNotShortenedWhereItHadEnded() {
    lease.moveTo(at(-1), at(0));
    assertThat(lease.moveTo(at(-5), at(0))).isFalse();
    assertThat(lease.moveTo(at(100), at(0))).isFalse();
    assertThat(lease.moveTo(at(50), at(100))).isFalse();
  }

  /** Ten milliseconds before the clock turns. */
  private static long at(long millis) {
    return Long.MAX_VALUE + (millis - 10) * 1_000_000;
  }
}
