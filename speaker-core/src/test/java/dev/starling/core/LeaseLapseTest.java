package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.starling.election.ServiceIp;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A late speaker must do less, not more: a lapse costs nothing unless an IP may have moved. */
class LeaseLapseTest {
  private final SpeakerAtRest a = new SpeakerAtRest(30, "a", "b", "c");

  private static void lapse(SpeakerAtRest speaker, long millis, Event... meanwhile) {
    speaker.step(new Event.LeaseChanged(false));
    List.of(meanwhile).forEach(speaker::step);
    speaker.runMillis(millis);
    speaker.step(new Event.LeaseChanged(true));
    speaker.runMillis(30);
  }

  private static List<ServiceIp> announced(SpeakerAtRest speaker) {
    return speaker.effects(Effect.Announce.class).stream()
        .flatMap(it -> it.items().stream())
        .map(it -> it.key())
        .distinct()
        .toList();
  }

  @Test
  void aShortLapseOnlyProbesTheWitnessAndIsNoted() {
    a.runMillis(10);
    lapse(a, 50);

    assertThat(a.effects)
        .isNotEmpty()
        .allMatch(it -> it instanceof Effect.AskWitness || it instanceof Effect.Tell);
    assertThat(a.effects(Effect.Tell.class))
        .allMatch(
            it -> it.note() instanceof Note.LeaseChanged || it.note() instanceof Note.StateChanged);
  }

  @Test
  void aShortLapseAllocatesNothingForEachIp() {
    assertThat(bytesOfALapse(3_000)).isLessThan(bytesOfALapse(30) + 3_000);
  }

  private static long bytesOfALapse(int ips) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var speaker = new SpeakerAtRest(ips, "a", "b", "c");
    long least = Long.MAX_VALUE;
    // The first lapse loads classes, and another one may meet a renewal.
    for (int i = 0; i < 5; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      lapse(speaker, 10);
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return least;
  }

  @Test
  void aRenewalThatTheLapseHasPreventedFollowsIt() {
    lapse(a, 999);

    assertThat(a.effects(Effect.SetAddresses.class).getFirst().wanted()).isEmpty();
    assertThat(a.effects(Effect.SetAddresses.class).getLast().wanted())
        .isEqualTo(a.hand.answered());
  }

  @Test
  void theIpsAreAnnouncedAgainAfterALongLapse() {
    lapse(a, 1_000);

    assertThat(announced(a)).isNotEmpty().hasSameElementsAs(a.hand.answered());
  }

  @Test
  void aLapseCountsFromTheEndOfTheLeaseAlsoIfAPauseHasHiddenThat() {
    long endedNanos = a.hand.nowNanos;
    a.hand.nowNanos += 2_000 * Cast.MILLI_NANOS;
    a.hand.speaker.step(new Event.LeaseChanged(false), endedNanos, a.hand.nowNanos);

    a.step(new Event.LeaseChanged(true));

    assertThat(a.effects).contains(new Effect.Tell(new Note.LeaseChanged(true, 2_000)));
    assertThat(announced(a)).isNotEmpty().hasSameElementsAs(a.hand.answered());
  }

  @Test
  void theIpsAreAnnouncedAgainIfAPeerHasClaimedOne() {
    lapse(a, 50, new Event.ForeignClaim(a.hand.answered().first(), ETH0, Cast.MEMBERS_MAC, true));

    assertThat(announced(a)).isNotEmpty().hasSameElementsAs(a.hand.answered());
  }

  @Test
  void theIpsAreAnnouncedAgainIfANodeOutsideTheViewMayHaveProbed() {
    var beside = new SpeakerAtRest(30, "a", "b", "c", "d");

    lapse(beside, 50);

    assertThat(announced(beside)).isNotEmpty().hasSameElementsAs(beside.hand.answered());
  }
}
