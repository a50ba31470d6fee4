package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Service IPs of which no two nodes may ever answer, not even in two parts of a segment. */
@SharedLab("five-hosts")
@Tag("hosts")
@Tag("long")
class UniqueChaosIT extends ChaosCase {
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  @Override
  protected LabSetup setup() {
    return LabSetup.of(5, Needs.lab())
        .withObserver()
        .with(
            settings ->
                settings
                    .withoutServices()
                    .withService(
                        "lock",
                        Plan.of(5).serviceIps(),
                        "policy: unique, interfaces: [" + Network.CARD + "]"));
  }

  @Override
  protected void judgeReturn(Watch back) {
    back.oneOwner().clientEndsAt(owner);
  }

  @Test
  void anOwnerThatDiesIsReplacedWhenItsLeaseWouldHaveEnded() {
    // A rejecting firewall spends the host's ICMP errors. Without one, a crash looks like a stall.
    Patience.pause(3_000);
    Watch watch = Watch.start(lab);
    kill(owner);
    Steadiness.await(lab, Expected.of(others(owner)));

    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);
    claimedLaterThan(100, watch);
  }

  @Test
  void anOwnerThatIsCutOffIsReplacedAsSoonAsAnyOther() {
    Watch watch = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    Steadiness.await(lab, Expected.of(others(owner)));
    watch.oneOwner().takenOverWithoutGrace(owner).clientEndsAt(heir);

    lab.network().heal();
    Steadiness.await(lab);
    watch.oneOwner().clientEndsAt(owner);
  }

  /** The observer still reaches the owner. The fencing delay would hide a lease that ends late. */
  @Test
  void anOwnerStopsAnsweringWhenItsLeaseEnds() {
    String paths =
        String.join("", others(owner).stream().map(it -> Network.part(owner, it)).toList());
    lab.network().rule(paths);
    // The lease counts from a heartbeat before this moment, so a busy machine cannot prolong it.
    long expired = System.nanoTime() + TIMEOUT.toNanos();
    Steadiness.await(lab, Expected.of(others(owner)));

    assertThat(Watch.since(lab, expired).questions())
        .isNotEmpty()
        .noneMatch(each -> each.macs().contains(Plan.macOf(owner)));
  }

  /** The client, the observer and the witness are with the smaller side. */
  @Test
  void aSideWithoutAMajorityIsSilent() {
    List<String> small = List.of(owner, heir);
    Watch split = Watch.since(lab, lab.network().rule(Network.island(others(owner, heir))));
    small.forEach(this::awaitNoOwner);
    Watch silent = Watch.start(lab);
    Patience.pause(2_000);
    assertThat(silent.claims()).isEmpty();
    assertThat(silent.questions()).allMatch(each -> each.answers().isEmpty());

    lab.network().heal();
    Steadiness.await(lab);
    split.oneOwner().clientEndsAt(owner);
  }

  /** A majority takes the owner for crashed at once, and it lives. */
  @Test
  void anOwnerWhoseFirewallRejectsIsWaitedFor() {
    Watch watch = Watch.start(lab);
    firewall(
        "table inet firewall { chain in {"
            + " type filter hook input priority 0; udp dport 7946 reject; }; }\n");
    try {
      Steadiness.await(lab, Expected.of(others(owner)));
      watch.oneOwner().clientEndsAt(heir);
      claimedLaterThan(150, watch);
    } finally {
      firewall("delete table inet firewall\n");
    }
    Steadiness.await(lab);
    watch.oneOwner().clientEndsAt(owner);
  }

  @Test
  void aDrainLosesNothing() {
    Watch watch = Watch.start(lab);
    drain(owner, true);
    Steadiness.await(lab, Expected.of(nodes).withCandidates(others(owner)));
    drain(owner, false);
    Steadiness.await(lab);

    watch.briefOverlap().nothingLost().clientEndsAt(owner);
  }

  /** The others make a view without the owner much sooner. */
  private void claimedLaterThan(double millis, Watch watch) {
    for (String ip : lab.plan().serviceIps()) {
      assertThat(watch.firstFrame(ip, owner).orElseThrow()).isGreaterThan(millis);
    }
  }

  private void firewall(String rules) {
    Command.run(lab.network().node(owner).command(List.of("nft", "-f", "-")), rules);
  }

  private void awaitNoOwner(String node) {
    List<String> ips = new ArrayList<>(lab.plan().serviceIps());
    Patience.await(
        node + " to answer for nothing",
        Duration.ofSeconds(10),
        () -> {
          Optional<NodeStatus> status = lab.status(node);
          return status.isPresent() && ips.stream().noneMatch(status.get()::answersFor);
        },
        () -> Steadiness.describe(lab));
  }
}
