package dev.starling.chaos.packages;

import dev.starling.chaos.doctor.Diagnosis;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.kube.MetalLbObjects;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests of the packages on a real API server: one for the class, with the kinds of objects of
 * MetalLB and of the Prometheus operator, and a copy of {@code kustomize/} that has a key.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PackageCase {
  /** Where a speaker is at home. */
  static final String NAMESPACE = "starling-system";

  /** Where MetalLB is. */
  static final String METALLB = "metallb-system";

  private static final String KEY = "zq3Wm9-LkT71vXb4_RpNe8sYh2cGdUo6AiJfKxMtQwE";

  private @Nullable ControlPlane started;

  /** The control plane. */
  ControlPlane plane;

  /** kubectl for somebody who may do everything. */
  Kubectl kubectl;

  /** The folder that has the copy of {@code kustomize/}. */
  Path copy;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    copy = temporary;
    PackageFiles.copyKustomize(temporary);
    writeKey(KEY);
    plane = ControlPlane.start(setup());
    started = plane;
    kubectl = plane.kubectl();
    MetalLbObjects.define(kubectl);
    kubectl.apply(resource("monitoring-crds.yaml"));
    kubectl.run(
        "wait",
        "--for=condition=Established",
        "--timeout=60s",
        "crd/servicemonitors.monitoring.coreos.com",
        "crd/prometheusrules.monitoring.coreos.com");
    kubectl.run("create", "namespace", METALLB);
  }

  ControlPlaneSetup setup() {
    return ControlPlaneSetup.of(KubeNeeds.assumeKube());
  }

  @AfterAll
  void close() {
    if (started != null) {
      started.close();
    }
  }

  /** Writes the files that two overlays make the Secret from. */
  void writeKey(String key) throws IOException {
    for (String name : List.of("dev", "key-file")) {
      Files.writeString(overlay(name).resolve("secretkey"), key + "\n");
    }
  }

  /** An overlay's folder in the copy. */
  Path overlay(String name) {
    return copy.resolve("kustomize/overlays").resolve(name);
  }

  /** Applies an overlay as the page says. */
  void apply(String overlay) {
    kubectl.run("apply", "--server-side", "-k", overlay(overlay).toString());
  }

  /** The objects that a folder stands for. */
  List<JsonNode> build(Path folder) {
    return PackageFiles.documents(kubectl.kustomize(folder));
  }

  /** Runs the doctor as a ServiceAccount, with {@code more} settings of {@code kubernetes}. */
  Diagnosis doctor(List<String> wrapper, String namespace, String account, String more)
      throws IOException {
    // The port is bound and does not listen, so the doctor finds no speaker there.
    try (Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String settings =
          "{node: n1, bind: 192.0.2.11, keyFile: key, kubernetes: {namespace: %s, kubeconfig: %s%s}}"
              .formatted(namespace, plane.kubeconfig(namespace, account), more);
      Path file = Files.writeString(copy.resolve("doctor.yaml"), settings);
      return Diagnosis.of(wrapper, file, "--address=127.0.0.1:" + closed.getLocalPort());
    }
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = PackageCase.class.getResourceAsStream("/packages/" + name)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
