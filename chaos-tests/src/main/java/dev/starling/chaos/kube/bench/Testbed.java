package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Three nodes, a client, and a real API server with MetalLB's kinds on a machine of its own. No
 * kubelet runs: this class writes the Nodes and Pods. Closing it ends every process.
 */
@SuppressWarnings("InlineFormatString")
final class Testbed implements AutoCloseable {
  static final Plan PLAN = Plan.of(3);

  private static final int CONTROL = 240;
  private static final long QUIET_MILLIS = 2_000;
  private static final int QUIET_ATTEMPTS = 60;
  private static final String NODE = "{apiVersion: v1, kind: Node, metadata: {name: %s}}";
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: speaker-%1$s, namespace: %2$s, labels: %3$s}
      spec: {nodeName: %1$s, hostNetwork: true, containers: [{name: speaker, image: none}]}
      status: {phase: Running, hostIP: %4$s, podIP: %4$s, podIPs: [{ip: %4$s}]}
      """;
  private static final String POOL =
      """
      {apiVersion: metallb.io/v1beta1, kind: IPAddressPool,
       metadata: {name: bench, namespace: %1$s}, spec: {addresses: [%2$s]}}
      ---
      {apiVersion: metallb.io/v1beta1, kind: L2Advertisement,
       metadata: {name: bench, namespace: %1$s}}
      """;

  final Network network;
  final Namespace control;
  final ControlPlane plane;
  final AuditLog audit;
  final Services services;

  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final Remains remains;

  Testbed(KubeTools tools) throws IOException {
    String prefix = "stl" + ProcessHandle.current().pid();
    remains = Remains.of(tools.home(), prefix);
    closers.push(remains::close);
    try {
      network = Network.build(prefix, PLAN);
      control = network.attach("control", CONTROL);
      audit = new AuditLog(remains.folder());
      plane =
          ControlPlane.start(
              audit.enable(ControlPlaneSetup.of(tools).in(control, Plan.ipv4Of(CONTROL))));
      closers.push(plane::close);
      Kubectl kubectl = plane.kubectl();
      kubectl.run("create", "-f", tools.path("metallb-native.yaml"));
      // No Pod serves the webhook. It checks pools, and no Services.
      kubectl.run("delete", "validatingwebhookconfiguration", "metallb-webhook-configuration");
      kubectl.apply(forEachNode(NODE::formatted));
      services = new Services(new ApiClient(plane, control), network.client(), PLAN.nodes());
      closers.push(services::close);
      kubectl.run("wait", "--for=condition=Established", "crd", "--all");
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** A folder that is removed with the rest. */
  Path folder() {
    return remains.folder();
  }

  /** Creates a product's pool, its advertisement, and a running speaker Pod on each node. */
  void populate(String namespace, String podLabels) {
    String pods = forEachNode(node -> POD.formatted(node, namespace, podLabels, Plan.ipv4Of(node)));
    plane.kubectl().apply(pods + "\n---\n" + POOL.formatted(namespace, Services.POOL));
    plane.kubectl().run(List.of("apply", "--server-side", "--subresource=status", "-f", "-"), pods);
  }

  /** Waits for two seconds in which the product changes no object. */
  void awaitQuiet() throws IOException {
    audit.take();
    Map<String, Integer> requests = Map.of();
    for (int attempt = 0; attempt < QUIET_ATTEMPTS; attempt++) {
      Patience.pause(QUIET_MILLIS);
      requests = audit.take();
      if (requests.keySet().stream().allMatch(it -> it.matches("(get|list|watch) .*"))) {
        return;
      }
    }
    throw new LabException("the product does not stop writing: " + requests);
  }

  @Override
  public void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  private static String forEachNode(Function<String, String> yaml) {
    return PLAN.nodes().stream().map(yaml).collect(Collectors.joining("\n---\n"));
  }
}
