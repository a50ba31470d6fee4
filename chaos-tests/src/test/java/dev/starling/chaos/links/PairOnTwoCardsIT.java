package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A pair with a service on both cards, as on Kubernetes where none is named. The client and the
 * heartbeats use the first. The hosts still hear each other on the second, which has no IPv6
 * subnet.
 */
@Tag("links")
@Tag("long")
class PairOnTwoCardsIT extends ServedCase {
  private static final String BOTH = "[10.77.0.250, 10.78.0.200]";

  @Override
  protected LabSetup setup() {
    String cards = "interfaces: " + List.of(Network.CARD, Network.BACK_CARD);
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .withNetworkBehind()
        .with(all -> all.withoutServices().withService("web", Plan.of(2).serviceIps(), cards));
  }

  @BeforeAll
  void addRouters() {
    var _ = lab.network().attachBehind("router", 200);
    nodes.forEach(node -> lab.network().node(node).ip("route add default via 10.77.0.250\n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[10.77.0.250]", BOTH})
  void theIpsLeaveAnOwnerWhoseFirstCardLosesItsCarrier(String witnesses) {
    nameWitnesses(witnesses);
    var _ = lab.network().onSwitch(Network.cut(owner));
    assertHeirServes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[10.77.0.250]", BOTH})
  void theIpsLeaveAnOwnerWhoseFirstCardHasADeadPath(String witnesses) {
    nameWitnesses(witnesses);
    var _ = lab.network().rule(Network.island(List.of(owner)));
    assertHeirServes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", BOTH})
  void theIpsDoNotGoBackAndForthWhileTheFirstSwitchIsOff(String witnesses) {
    nameWitnesses(witnesses);
    long off = lab.network().onSwitch(Network.cut(owner) + Network.cut(heir));
    // Both hosts hand the IPs over at once, and need a moment to agree on one owner.
    long agreed = off + 2_500_000_000L;
    Patience.pause(7_000);
    assertThat(nodes.stream().flatMap(node -> speaker(node).log().eventsSince(agreed).stream()))
        .noneMatch(it -> it.name().equals("claimed"));
  }

  private void nameWitnesses(String list) {
    for (String node : nodes) {
      var settings = lab.files().settings(node);
      lab.files()
          .configure(
              node, list.isEmpty() ? settings.without("witness") : settings.with("witness", list));
      speaker(node).signal(Posix.SIGHUP);
    }
    Patience.pause(2_000);
  }

  private void assertHeirServes() {
    awaitServedBy(heir);
    Watch served = Watch.start(lab);
    Patience.pause(3_000);
    served.nothingLost().onlyFrom(heir);
  }
}
