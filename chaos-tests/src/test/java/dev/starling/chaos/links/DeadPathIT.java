package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pair whose speakers talk on a second network, while the service link fails with a carrier. */
@Tag("links")
@Tag("long")
class DeadPathIT extends ServedCase {
  private static final String BRIDGE = "br0";

  @Override
  protected LabSetup setup() {
    String cards = "interfaces: " + List.of(Network.CARD, BRIDGE);
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .withNetworkBehind()
        .with(SpeakerSettings::onBackNetwork)
        .with(all -> all.withoutServices().withService("web", Plan.of(2).serviceIps(), cards));
  }

  @Test
  void theIpsLeaveADeadPathAndDoNotReturnToAPortThatBlocks() {
    Watch dead = Watch.since(lab, lab.network().rule(Network.island(List.of(owner))));
    awaitServedBy(heir);
    dead.noViewChange().takenOverWithoutGrace(owner);
    assertThat(awaitProblem(owner, "link_dead")).contains("eth0 has a carrier", Plan.CLIENT_IPV4);
    assertThat(problem(heir, "link_dead")).isEmpty();

    lab.network().onSwitch(Network.cut(owner));
    Patience.pause(400);
    Watch blocked = Watch.since(lab, lab.network().onSwitch(Network.join(owner)));
    Patience.pause(2_000);
    blocked.nothingLost().onlyFrom(heir);
  }

  @Test
  void theIpsLeaveABridgeThatKeepsItsCarrierForAGuest() {
    Namespace host = lab.network().node(owner);
    loseAddresses(owner);
    awaitServedBy(heir);
    assertThat(awaitProblem(owner, "address_lost")).contains("eth0 has no address in 10.77.0.0/16");
    host.ip(
        """
        link add br0 address %s type bridge mcast_snooping 0
        link add tap0 type veth peer name guest
        link set guest up
        link set tap0 master br0 up
        link set eth0 master br0
        link set br0 up
        address add %s/16 dev br0
        address add %s/64 dev br0 nodad
        """
            .formatted(Plan.macOf(owner), Plan.ipv4Of(owner), Plan.ipv6Of(owner)));
    try {
      Steadiness.await(lab);
      Watch cut = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
      awaitServedBy(heir);
      cut.oneOwner().takenOverWithoutGrace(owner);
    } finally {
      host.ip("link del br0\nlink del tap0\n");
      restoreAddresses(owner);
    }
  }

  @Test
  @Tag("speed")
  void measureFailovers() {
    measure(
        "dead path",
        () -> lab.network().rule(Network.island(List.of(owner))),
        () -> lab.network().heal());
    measure(
        "address lost on a service link",
        () -> loseAddresses(owner),
        () -> restoreAddresses(owner));
  }
}
