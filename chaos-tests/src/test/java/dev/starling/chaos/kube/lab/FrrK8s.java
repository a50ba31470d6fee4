package dev.starling.chaos.kube.lab;

import dev.starling.chaos.Lab;
import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Server;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** The real frr-k8s in MetalLB's namespace: its webhook, and its Pod's programs on each node. */
final class FrrK8s {
  private FrrK8s() {}

  /** Builds it unless it is there. Only long tests need it. */
  static void assume() {
    Needs.routers();
    Needs.need(
        Files.exists(Path.of("/usr/lib/frr/frr-reload.py")),
        "frr-pythontools is missing; bin/setup --chaos installs it");
    Needs.install("chaos-tests/kube/build", "all", "metallb", "frr-k8s");
  }

  /** Starts the webhook on the API server's machine, and returns it. */
  static Server startWebhook(ControlPlane plane, Namespace control) throws IOException {
    Path folder = plane.newFolder("frr-k8s-webhook");
    Path keys = Files.createDirectories(folder.resolve("k8s-webhook-server/serving-certs"));
    String request =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=webhook"
            + " -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt";
    Command.run(List.of("env", "--chdir=" + keys, "sh", "-c", request));
    Server webhook =
        plane.program(
            "frr-k8s-webhook",
            control,
            List.of(
                "env",
                "TMPDIR=" + folder,
                kubeconfig(plane),
                plane.setup().tools().path("metallb-frr-webhook"),
                "--namespace=" + MetalLb.NAMESPACE,
                "--frrk8s-selector=app=frr-k8s",
                "--disable-cert-rotation"));
    webhook.start();
    String patch =
        """
        [{"op": "replace", "path": "/webhooks/0/clientConfig", "value": {"caBundle": "%s",
          "url": "https://127.0.0.1:19443/validate-frrk8s-metallb-io-v1beta1-frrconfiguration"}}]
        """
            .formatted(
                Base64.getEncoder().encodeToString(Files.readAllBytes(keys.resolve("tls.crt"))));
    plane
        .kubectl()
        .run(
            "patch",
            "validatingwebhookconfiguration/frr-k8s-validating-webhook-configuration",
            "--type=json",
            "--patch=" + patch);
    return webhook;
  }

  static void startPods(ControlPlane plane, Cluster cluster, Lab lab) {
    cluster.addPods("frr-k8s", "{app: frr-k8s}");
    KubeTools tools = plane.setup().tools();
    String script = tools.home().resolve("chaos-tests/kube/frr-k8s-pod").toString();
    String kubeconfig = kubeconfig(plane);
    for (String node : lab.plan().nodes()) {
      List<String> words =
          List.of("env", kubeconfig, script, tools.folder().toString(), MetalLb.NAMESPACE, node);
      plane.program("frr-k8s-" + node, lab.network().node(node), words).start();
    }
  }

  private static String kubeconfig(ControlPlane plane) {
    return "KUBECONFIG=" + plane.kubeconfig(MetalLb.NAMESPACE, "frr-k8s-daemon");
  }
}
