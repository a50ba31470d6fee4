package dev.starling.chaos.kube.lab;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.kube.MetalLbController;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * MetalLB from its own manifest, with its speakers as Pods on the lab's nodes. Its controller takes
 * no part in a failover, and runs without its webhook on the control plane's machine.
 */
final class MetalLbPods {
  private static final String NAMESPACE = "metallb-system";
  private static final String IMAGE = "starling.test/metallb-speaker:1";

  private final KubeLab lab;
  private final ControlPlane plane;
  private final KubeTools tools;

  MetalLbPods(KubeLab lab) {
    this.lab = lab;
    plane = lab.cluster().plane();
    tools = KubeTools.find(plane.setup().tools().home(), KubeTools.METALLB);
  }

  /** Installs MetalLB with a pool of the balanced Service's IP. */
  void install() {
    Kubectl kubectl = lab.kubectl();
    try {
      Path image = buildImage();
      lab.cluster().nodes().values().forEach(node -> node.importImage(image));
      kubectl.run(List.of("apply", "--server-side", "-f", "-"), manifest());
    } catch (IOException e) {
      throw new LabException("cannot prepare MetalLB", e);
    }
    kubectl.run("delete", "validatingwebhookconfiguration", "metallb-webhook-configuration");
    kubectl.run("wait", "--for=condition=Established", "--timeout=60s", "crd", "--all");
    kubectl.apply(Workload.pools(NAMESPACE, "[" + lab.balancedIp() + "/32]"));
    startController();
    awaitSpeakers();
  }

  /** Waits until each node's speaker is ready. */
  void awaitSpeakers() {
    lab.kubectl().run("-n", NAMESPACE, "rollout", "status", "daemonset/speaker", "--timeout=170s");
  }

  private Path buildImage() throws IOException {
    Path root = plane.newFolder("metallb-root");
    Files.copy(Path.of(tools.path("metallb-speaker")), root.resolve("speaker"));
    Path archive = plane.newFolder("metallb-image").resolve("speaker.tar");
    String script = tools.home().resolve("chaos-tests/kube/image").toString();
    Command.run(List.of(script, archive.toString(), IMAGE, root.toString(), "/speaker"));
    return archive;
  }

  /** No kubelet may look for an image in a registry, so the controller gets no Pod. */
  private String manifest() throws IOException {
    String text = Files.readString(Path.of(tools.path("metallb-native.yaml")));
    return text.replaceAll("image: \\S+", "image: " + IMAGE)
        .replace("  revisionHistoryLimit:", "  replicas: 0\n  revisionHistoryLimit:");
  }

  private void startController() {
    List<String> words =
        new ArrayList<>(
            List.of(
                tools.path("metallb-controller"),
                "--kubeconfig=" + plane.kubeconfig(NAMESPACE, "controller"),
                "--namespace=" + NAMESPACE,
                "--port=0",
                "--deployment=controller",
                "--ml-secret-name=memberlist"));
    words.addAll(MetalLbController.prepare(lab.kubectl(), NAMESPACE));
    plane.program("metallb-controller", words).start();
  }
}
