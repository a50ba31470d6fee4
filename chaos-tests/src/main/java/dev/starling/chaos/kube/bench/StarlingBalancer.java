package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starling's speakers, with the objects of the overlay {@code load-balancer}. */
final class StarlingBalancer implements LoadBalancer {
  private static final String NAMESPACE = "starling-system";

  @Override
  public String name() {
    return "Starling";
  }

  @Override
  public List<Long> start(Testbed bed, boolean assign) {
    Path home = bed.plane.setup().tools().home();
    Kubectl kubectl = bed.plane.kubectl();
    kubectl.run("create", "-k", home.resolve("kustomize/overlays/load-balancer").toString());
    bed.populate(
        NAMESPACE, "{app.kubernetes.io/name: starling, app.kubernetes.io/component: speaker}");
    String section =
        "{kubeconfig: %s, namespace: %s, assign: %s}"
            .formatted(bed.plane.kubeconfig(NAMESPACE, "starling-speaker"), NAMESPACE, assign);
    SpeakerFiles files =
        new SpeakerFiles(
            bed.folder(),
            Testbed.PLAN,
            SpeakerSettings.standard(Testbed.PLAN).inKubernetes(section));
    kubectl.run(
        List.of("patch", "secret", "memberlist", "-n", NAMESPACE, "--patch-file=/dev/stdin"),
        "stringData: {secretkey: \"" + files.firstKey() + "\"}");
    List<Speaker> speakers =
        Testbed.PLAN.nodes().stream()
            .map(it -> new Speaker(it, bed.network.node(it), home.resolve("bin/starling"), files))
            .toList();
    for (Speaker speaker : speakers) {
      Patience.await(
          "the speaker of " + speaker.node() + " has joined and warmed up",
          Duration.ofMinutes(2),
          () -> isReady(speaker),
          speaker.log()::lastLines);
    }
    return speakers.stream().map(Speaker::processId).toList();
  }

  @Override
  public boolean assignsInSpeakers() {
    return true;
  }

  private static boolean isReady(Speaker speaker) {
    speaker.checkAlive();
    return speaker.hasWarmedUp()
        && speaker.log().eventsSince(speaker.startedNanos()).stream()
            .anyMatch(event -> event.members().containsAll(Testbed.PLAN.nodes()));
  }
}
