package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Bounds;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Faults that strike while beacons stand in for the heartbeats. */
class SlowHeartbeatIT extends ServedCase {
  private static final String DROP_ECHO =
      """
      add table ip quiet
      add chain ip quiet in { type filter hook input priority 0; }
      add rule ip quiet in icmp type echo-request drop
      """;

  @Override
  protected LabSetup setup() {
    return LabSetup.of(3, Needs.lab()).withObserver();
  }

  @Test
  void anOwnerThatIsCutOffIsReplacedAndFallsSilent() {
    awaitSlowPeers(2);
    Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    awaitServedBy(heir);
    watch.oneOwner().takenOverWithin(owner, Bounds.SILENCE_MILLIS);
    assertThat(lab.status(owner).orElseThrow().answersFor(lab.plan().ipv4())).isFalse();
  }

  @Test
  void aStallAndAFirewallBringTheHeartbeatsBackAndMoveNothing() {
    awaitSlowPeers(2);
    Watch watch = Watch.since(lab, speaker(owner).signal(Posix.SIGSTOP));
    lab.network().client().ip("neigh flush dev " + Network.CARD + "\n");
    awaitServedBy(owner);
    speaker(owner).signal(Posix.SIGCONT);
    awaitSlowPeers(2);
    nft(DROP_ECHO);
    try {
      awaitSlowPeers(0);
      Steadiness.await(lab);
    } finally {
      nft("delete table ip quiet");
    }
    watch.noViewChange().onlyFrom(owner);
  }

  private void nft(String commands) {
    Command.run(lab.network().node(owner).command(List.of("nft", commands)));
  }

  private void awaitSlowPeers(int count) {
    Patience.await(
        "slow heartbeats with " + count + " peers",
        Duration.ofSeconds(60),
        () -> Ledger.page(lab, owner, "/status").contains("\"slowHeartbeatPeers\":" + count),
        () -> Ledger.page(lab, owner, "/status"));
  }
}
