package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with a gateway on their first card, and a second card that has none to ask. */
@Tag("links")
@Tag("long")
class DeafCardIT {
  @Test
  void theCarrierOfOneCardDoesNotSpeakForAnotherThatHearsNothing() {
    String behind = "interfaces: [" + Network.BACK_CARD + "]";
    LabSetup setup =
        LabSetup.of(2, Needs.lab())
            .withObserver()
            .withNetworkBehind()
            .with(all -> all.without("witness").withService("b", List.of("10.78.0.200"), behind));
    try (Lab lab = new Lab(setup)) {
      for (String node : lab.plan().nodes()) {
        lab.network().node(node).ip("route replace default via " + Plan.CLIENT_IPV4);
      }
      lab.startSpeakers();
      lab.awaitJoined();
      Steadiness.await(lab);
      String owner = lab.plan().firstOwner();
      String deaf = lab.plan().nextOwner();

      Watch watch = Watch.since(lab, lab.network().rule(Network.deafen(deaf)));
      Patience.pause(2_000);
      assertThat(lab.status(deaf).orElseThrow().members()).containsExactly(deaf);
      watch.onlyFrom(owner).nothingLost();
      Steadiness.await(lab, Expected.of(List.of(owner)));

      lab.network().heal();
      Steadiness.await(lab);
      watch.briefOverlap().clientEndsAt(owner);
    }
  }
}
