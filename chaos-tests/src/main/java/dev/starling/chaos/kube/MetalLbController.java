package dev.starling.chaos.kube;

import java.util.List;

/** What MetalLB's controller needs to run as a plain process beside a control plane. */
public final class MetalLbController {
  private MetalLbController() {}

  /**
   * Creates the controller's Pod, and returns the flags for a controller without webhooks. The
   * controller exits unless it can read its own Pod. No scheduler takes this one, so it never runs.
   */
  public static List<String> prepare(Kubectl kubectl, String namespace) {
    kubectl.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: controller, namespace: %s}
        spec: {schedulerName: none, containers: [{name: controller, image: none}]}
        """
            .formatted(namespace));
    return List.of(
        "--pod-name=controller",
        // Several controllers may share a network, so each takes a free port.
        "--health-probe-port=0",
        "--webhook-mode=disabled",
        "--disable-cert-rotation");
  }
}
