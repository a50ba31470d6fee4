package dev.starling.chaos.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.bgp.router.BgpPath;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without BFD, the survivors' lower MED makes the router drop a dead node. */
@Tag("bgp")
@Tag("long")
class FastWithdrawalIT extends BgpCase {
  @Test
  void theMajorityDisplacesADeadNodeAndAMinority() {
    startLab(3);
    long first = awaitOneMed();

    assertShortGap(BgpLab.IPS);

    assertThat(awaitOneMed()).as("after the rejoin").isLessThan(first);
    assertServed(BgpLab.IPS, ALL);

    long split = lab.network().rule(Network.part("n1", "n2") + Network.part("n1", "n3"));
    speakers.awaitGroup(OTHERS);
    // The minority needs time for a mistake: it forms its own view after two timeouts.
    Patience.pause(1_500);
    assertServed(BgpLab.IPS, OTHERS);
    assertThat(lab.router().paths(BgpLab.IPV4)).as("n1 still announces").hasSize(3);
    assertThat(lab.router().table().changes(BgpLab.IPV4, split))
        .noneMatch(change -> change.nextHops().contains(Plan.ipv4Of("n1")));

    lab.network().heal();
    assertServed(BgpLab.IPS, ALL);
  }

  /** Neither the guard, at its default timeout, nor the others' MED takes the node out. */
  @Test
  void aStallOfTwoSecondsWithdrawsNoRoute() {
    startLab(3);
    long med = awaitOneMed();
    assertServed(BgpLab.IPS, ALL);

    long stalled = speakers.signal("n1", Posix.SIGSTOP);
    Patience.pause(2_000);
    speakers.signal("n1", Posix.SIGCONT);
    // A speaker that wakes up needs time for a mistake.
    Patience.pause(1_000);

    assertServed(BgpLab.IPS, ALL);
    for (String ip : BgpLab.IPS) {
      assertThat(lab.router().table().changes(ip, stalled)).as(ip).isEmpty();
    }
    assertThat(awaitOneMed()).isEqualTo(med);
  }

  @Test
  void aSecondDeathWithinTheHoldTimeIsDisplacedToo() {
    startLab(5);
    speakers.awaitCalm();
    awaitOneMed();

    for (int dead = 1; dead <= 2; dead++) {
      List<String> left = lab.nodes().subList(dead, 5);
      long cut = lab.powerOff("n" + dead);
      lab.awaitRoutes(BgpLab.IPS, left);
      assertThat(Millis.between(cut, System.nanoTime())).isLessThan(PROMPT_MILLIS);
      assertServed(BgpLab.IPS, left);
      speakers.awaitGroup(left);
    }
    assertThat(lab.router().paths(BgpLab.IPV4)).as("the dead nodes' paths").hasSize(5);
  }

  @Test
  void theHoldTimerAloneTakesSeconds() {
    build(3, Router::bird, BgpLab.IPS);
    lab.router().configure(Detection.HOLD.router(lab));
    start(Detection.HOLD.settings(BgpLab.IPS));

    assertThat(run(BgpFault.POWER, BgpLab.IPS))
        .allSatisfy(outcome -> assertThat(outcome.removedMillis()).isBetween(PROMPT_MILLIS, 20e3));
  }

  private void startLab(int nodes) {
    build(nodes, Router::bird, BgpLab.IPS);
    lab.router().configure(Detection.FAST.router(lab));
    start(Detection.FAST.settings(BgpLab.IPS).replace("as: 65000", "as: 65000, holdTime: 30s"));
  }

  private long awaitOneMed() {
    speakers.awaitGroup(lab.nodes());
    lab.awaitRoutes(BgpLab.IPS, lab.nodes());
    await(
        "one MED from all nodes",
        () -> {
          List<BgpPath> paths = lab.router().paths(BgpLab.IPV4);
          return paths.stream().allMatch(path -> path.med() != null)
              && paths.stream().map(BgpPath::med).distinct().count() == 1;
        });
    return Objects.requireNonNull(lab.router().paths(BgpLab.IPV4).getFirst().med());
  }
}
