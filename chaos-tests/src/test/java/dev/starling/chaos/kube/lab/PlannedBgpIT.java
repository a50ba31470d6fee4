package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.SpeakerImage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the manual's BGP example, an operator's ordinary work fails no request behind a router. */
@Tag("kubernetes")
@Tag("bgp")
@Tag("long")
@Tag("alone")
class PlannedBgpIT {
  @Test
  void plannedWorkFailsNoRequestAndBreaksNoConnection() {
    KubeNeeds.assumeNodes();
    SpeakerImage.assumeMade();
    SpeakerImage.assumeFrrMade();
    KubeLabSetup setup = KubeLabSetup.find(Needs.routers());

    try (var lab = new PlannedWork(setup, Helm.assume(3).program(), /* bgp= */ true)) {
      assertThat(lab.measure(1, System.out::println)).as("the client noticed nothing").isTrue();
    }
  }
}
