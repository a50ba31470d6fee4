package dev.starling.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.MembershipStatus;
import dev.starling.membership.MembershipStatus.PeerState;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyConvergenceTest {
  private static final long HOUR = 3_600_000;

  @Test
  void aKeyIsSettledOnceWhoeverIsMissingHasBeenSilentForAnHour() {
    assertThat(isSettledWith(true, 24 * HOUR, 10)).isTrue();
    assertThat(isSettledWith(false, 24 * HOUR, HOUR - 1)).isFalse();
    assertThat(isSettledWith(false, 24 * HOUR, HOUR)).isTrue();
  }

  @Test
  void theHourOfASpeakerThatWasNeverHeardBeginsWhenItIsExpected() {
    assertThat(isSettledWith(false, HOUR - 1, MembershipStatus.NEVER)).isFalse();
    assertThat(isSettledWith(false, HOUR, MembershipStatus.NEVER)).isTrue();
  }

  private static boolean isSettledWith(boolean member, long expectedMillis, long heardMillis) {
    PeerState peer = new PeerState("n2", true, expectedMillis, member, "", heardMillis);
    return KeyConvergence.isComplete(
        new MembershipStatus(
            "lab",
            "",
            false,
            List.of(new MembershipStatus.Key("0000000a", true, true, 0, List.of())),
            List.of(peer),
            new MembershipStatus.Counts(0, 0, 0, 0, 0, 0, 0, 0),
            new TreeMap<>()));
  }
}
