package dev.starling.chaos.kube.lab;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A lab with MetalLB's controller and the Pods of both speakers, none of which runs yet. */
abstract class SwapCase {
  static final Duration LIMIT = Duration.ofSeconds(40);
  private static final int CONTROL = 240;

  private @Nullable ControlPlane started;
  Lab lab;
  Namespace control;
  ControlPlane plane;
  MetalLb metalLb;
  Cluster cluster;
  private @Nullable Path kubeconfig;

  @BeforeEach
  final void startController() {
    KubeTools tools = KubeNeeds.assumeMetalLb();
    lab = new Lab(LabSetup.of(3, Needs.lab()).withObserver());
    control = lab.network().attach("control", CONTROL);
    plane = ControlPlane.start(ControlPlaneSetup.of(tools).in(control, Plan.ipv4Of(CONTROL)));
    started = plane;
    metalLb = new MetalLb(plane);
    metalLb.define();
    metalLb.startController(control);
    cluster = new Cluster(plane, lab.plan(), MetalLb.NAMESPACE);
    cluster.addNodes();
    cluster.addPods(MetalLb.PODS, MetalLb.LABELS);
    cluster.addSpeakerPods();
  }

  @AfterEach
  final void close() {
    if (started != null) {
      started.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  /** Applies an overlay, and starts the speakers as its Pods would. */
  final void installStarling(String name) {
    installStarling(plane.setup().tools().home().resolve("kustomize/overlays/" + name));
  }

  final void installStarling(Path overlay) {
    plane.kubectl().run("apply", "--server-side", "-k", overlay.toString());
    kubeconfig = plane.kubeconfig(MetalLb.NAMESPACE, "starling-speaker");
    lab.plan().nodes().forEach(node -> mountFiles(node, false));
    // One by one, for each is to have a machine of its own; none claims before all have met.
    for (String node : lab.plan().nodes()) {
      lab.startSpeaker(node);
      Patience.await(
          "the speaker of " + node + " runs",
          LIMIT,
          () -> lab.status(node).isPresent(),
          () -> Steadiness.describe(lab));
    }
    lab.awaitJoined();
  }

  /** Writes a speaker's settings, and the key that the Secret has now, as a kubelet would. */
  final void mountFiles(String node, boolean assign) {
    String kubernetes =
        "{kubeconfig: %s, namespace: %s, assign: %s}"
            .formatted(kubeconfig, MetalLb.NAMESPACE, assign);
    SpeakerSettings settings = lab.files().settings(node).with("port", "7947").with("settle", "1m");
    lab.files().giveKeys(node, List.of(metalLb.secret()));
    lab.files().configure(node, settings.inKubernetes(kubernetes));
  }
}
