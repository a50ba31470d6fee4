package dev.starling.membership.jgroups.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ExclusionDetectorTest {
  private static final long SECOND = 1_000_000_000;

  private final ExclusionDetector leftOut = new ExclusionDetector();

  @Test
  void whomHalfOfTheOthersGreetForTwoSecondsLeavesItsView() {
    assertThat(leftOut.heard(1, 4, 0)).isFalse();
    assertThat(leftOut.heard(2, 4, SECOND)).isFalse();
    assertThat(leftOut.heard(1, 4, 2 * SECOND)).isTrue();
  }

  @Test
  void oneOfManyScattersNobody() {
    for (int second = 0; second < 100; second++) {
      assertThat(leftOut.heard(1, 3, second * SECOND)).isFalse();
    }
  }

  @Test
  void whatWasSaidBeforeAnotherViewOrLongAgoDoesNotCount() {
    assertThat(leftOut.heard(1, 1, 0)).isFalse();
    leftOut.viewInstalled();
    assertThat(leftOut.heard(1, 1, 3 * SECOND)).isFalse();
    assertThat(leftOut.heard(1, 1, 9 * SECOND)).isFalse();
    assertThat(leftOut.heard(1, 1, 11 * SECOND)).isTrue();
  }
}
