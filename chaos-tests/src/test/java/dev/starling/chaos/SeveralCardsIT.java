package dev.starling.chaos;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service on both cards of each node, as on Kubernetes where none is named. The client is on the
 * first; the speakers talk on the second.
 */
@Tag("links")
@Tag("long")
class SeveralCardsIT extends ChaosCase {
  @Override
  protected LabSetup setup() {
    String cards = "interfaces: " + List.of(Network.CARD, Network.BACK_CARD);
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .withNetworkBehind()
        .with(SpeakerSettings::onBackNetwork)
        .with(all -> all.withoutServices().withService("web", Plan.of(3).serviceIps(), cards));
  }

  @Test
  void ipsLeaveANodeThatHasLostTheirSubnetAndARestartDoesNotBringThemBack() {
    Expected moved = Expected.of(nodes).withCandidates(others(owner));
    Watch cut = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    Steadiness.await(lab, moved);
    cut.oneOwner().noViewChange().takenOverWithoutGrace(owner).clientEndsAt(heir);

    Watch restart = Watch.start(lab);
    restart(owner, Posix.SIGTERM);
    Steadiness.await(lab, moved);
    restart.nothingLost().onlyFrom(heir);
  }
}
