package dev.starling.chaos.kube.lab;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.Images;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;

/** Puts nginx on each node between the Service {@link Workload#BALANCED} and the echo's Pods. */
final class Ingress {
  private Ingress() {}

  /** The Pods run this machine's programs, so they need no image of their own. */
  static void deploy(ControlPlane plane) {
    KubeTools tools = plane.setup().tools();
    Kubectl kubectl = plane.kubectl();
    kubectl.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: backend}
        spec: {selector: {app: echo}, ports: [{port: 7777}]}
        ---
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: ingress}
        spec:
          selector: {matchLabels: {app: ingress}}
          template:
            metadata: {labels: {app: ingress}}
            spec:
              containers:
                - name: nginx
                  image: "%s"
                  command: [/bin/chroot, /host, "%s", "%s", "%s", "%s"]
                  env: [{name: PATH, value: "/usr/bin:/bin"}]
                  resources: {requests: {cpu: 250m}}
                  readinessProbe: {tcpSocket: {port: 7777}, periodSeconds: 1}
                  volumeMounts: [{name: host, mountPath: /host}]
              volumes: [{name: host, hostPath: {path: /}}]
        """
            .formatted(
                Images.PAUSE,
                tools.home().resolve("chaos-tests/kube/ingress"),
                plane.newFolder("ingress"),
                tools.path("kubectl"),
                plane.kubeconfig()));
    kubectl.run("rollout", "status", "daemonset/ingress", "--timeout=120s");
    kubectl.run("set", "selector", "service", Workload.BALANCED, "app=ingress");
    // The echo's own load balancer would have its Pods marked anyway.
    kubectl.run("delete", "service", Workload.LOCAL, "--ignore-not-found");
  }
}
