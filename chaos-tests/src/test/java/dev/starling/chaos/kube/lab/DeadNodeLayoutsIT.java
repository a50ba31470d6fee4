package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.SpeakerImage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests recover long before Kubernetes misses a node, in the layouts that people have. */
@Tag("kubernetes")
@Tag("alone")
@Tag("long")
class DeadNodeLayoutsIT {
  @ParameterizedTest
  @ValueSource(strings = {"pair,one-server", "three-servers", "ingress,reboot"})
  void requestsRecover(String words) throws IOException, InterruptedException {
    KubeNeeds.assumeNodes();
    Helm.assume(4);
    SpeakerImage.assumeMade();
    Set<Layout> layout = Layout.of(List.of(words.split(",", -1)));
    try (KubeLab lab = DeadNodeLab.start(KubeLabSetup.find(Needs.home()), layout)) {
      var story = new DeadNodeLab(lab, layout);
      story.installChart();
      story.deploy();
      lab.awaitWarmUp();
      lab.cluster().favourPods();
      story.awaitServed();

      DeadNodeLab.Cut cut = story.cut(lab.plan().firstOwner(), Duration.ofSeconds(15));

      System.out.println(words + ": " + cut);
      assertThat(cut.lastFailed()).as("%s", cut).isLessThan(10_000);
    }
  }
}
