package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.BusyLoops;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.SpeakerFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens to the time of a speaker: it is paused, or the machine is busy. */
@SharedLab("five-hosts")
@Tag("hosts")
@Tag("long")
class PauseChaosIT extends ChaosCase {
  /** The observer remembers five minutes. */
  private static final int PART_SECONDS = 120;

  private static final int STRAIN_PARTS_MAX = 8;

  /** {@link LabIT} has a shorter pause, and {@link OwnerChaosIT} a longer one. */
  @Test
  void anOwnerWhosePauseEndsWithTheStallGraceNeverAnswersBesideAnother() {
    pauseOwnerFor(3_100);
  }

  @Test
  void anOwnerThatWasPausedForAMinuteNeverAnswersBesideAnother() {
    pauseOwnerFor(60_000);
  }

  @Test
  @Tag("alone")
  void aMachineThatIsBusyForTenMinutesMovesNothing() {
    keepBusyFor(600, true, 0);
  }

  /**
   * Each speaker has a twentieth of a core, little more than it takes at rest, and is often late.
   * With less than it takes, the group falls apart.
   */
  @Test
  @Tag("alone")
  void whereOthersTakeNearlyAllOfTheProcessorsNothingMoves() {
    // A strain comes and goes. Without any the loops had no larger share, and this was no test.
    boolean strained = false;
    for (int part = 0; part < STRAIN_PARTS_MAX && !strained; part++) {
      keepBusyFor(20, false, -10);
      strained =
          nodes.stream().flatMap(node -> lab.status(node).stream()).anyMatch(NodeStatus::strained);
    }
    assertThat(strained).isTrue();
  }

  private void pauseOwnerFor(int millis) {
    Watch watch = Watch.since(lab, speaker(owner).signal(Posix.SIGSTOP));
    Patience.pause(millis);
    speaker(owner).signal(Posix.SIGCONT);
    Steadiness.await(lab);

    watch.oneOwner().nothingLost().clientEndsAt(owner);
  }

  /** If {@code rotating}, a new key in each part: a tenth of a second of work for each speaker. */
  private void keepBusyFor(int seconds, boolean rotating, int nice) {
    try (BusyLoops _ = new BusyLoops(lab.network().client(), nice)) {
      long since = System.nanoTime();
      for (int left = seconds; left > 0; left -= PART_SECONDS) {
        if (rotating) {
          keys.give(nodes, SpeakerFiles.newKey());
        }
        Patience.pause(Math.min(left, PART_SECONDS) * 1_000L);
        Watch part = Watch.since(lab, since);
        since = System.nanoTime();
        // Probes may be late on such a machine, and lost with it; an IP may not move.
        part.noViewChange().oneOwner().onlyFrom(owner);
      }
    }
  }
}
