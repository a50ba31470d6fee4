package dev.starling.chaos.bgp.bench;

import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.netns.Plan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * A real API server for MetalLB's speakers, on a machine that no fault strikes. This class writes
 * what the kubelets and MetalLB's controller would write.
 */
@SuppressWarnings("InlineFormatString")
final class MetalLbCluster {
  private static final String NAMESPACE = "metallb-system";
  private static final int MACHINE = 240;

  /** kubectl throttles itself after 300 requests. */
  private static final int OBJECTS_PER_RUN = 100;

  private static final String NODE =
      """
      {apiVersion: v1, kind: Node, metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: speaker-%1$s, namespace: metallb-system}
      spec: {nodeName: %1$s, hostNetwork: true, containers: [{name: speaker, image: none}]}
      """;
  private static final String PEER =
      """
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: router, namespace: metallb-system}
      spec: {myASN: %s, peerASN: %s, peerAddress: %s, holdTime: 9s}
      """;
  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: %s, namespace: metallb-system}
      spec: {addresses: [%s]}
      """;
  private static final String ADVERTISEMENT =
      """
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: %1$s, namespace: metallb-system}
      spec: {ipAddressPools: [%1$s]}
      """;
  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: %s}
      spec:
        type: LoadBalancer
        allocateLoadBalancerNodePorts: false
        externalTrafficPolicy: %s
        ports: [{port: 7777, protocol: UDP}]
      """;
  private static final String STATUS =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: %s}
      status: {loadBalancer: {ingress: [{ip: %s}]}}
      """;
  private static final String ENDPOINT =
      """
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      metadata: {name: %1$s-%2$s, labels: {kubernetes.io/service-name: %1$s}}
      addressType: IPv4
      ports: [{port: 7777, protocol: UDP}]
      endpoints: [{addresses: [%3$s], nodeName: %2$s, conditions: {ready: %4$s, serving: %4$s}}]
      """;

  private final KubeTools tools;
  private final Kubectl kubectl;
  private final String kubeconfig;
  private final Set<String> served = new HashSet<>();

  MetalLbCluster(BgpLab lab) {
    tools = KubeTools.find(lab.home(), List.of("etcd", "kube-apiserver", "kubectl", "metallb"));
    ControlPlaneSetup setup =
        ControlPlaneSetup.of(tools).in(lab.network().attach("api", MACHINE), Plan.ipv4Of(MACHINE));
    ControlPlane plane = ControlPlane.start(setup);
    lab.onClose(plane::close);
    kubectl = plane.kubectl();
    kubectl.run("apply", "--server-side", "-f", tools.path("metallb-native.yaml"));
    // The webhook is part of the controller, which does not run.
    kubectl.run("delete", "validatingwebhookconfiguration", "metallb-webhook-configuration");
    kubectl.run("wait", "--for=condition=Established", "--timeout=60s", "crd", "--all");
    kubeconfig = plane.kubeconfig(NAMESPACE, "speaker").toString();
    apply(lab.nodes(), NODE::formatted);
    apply(lab.nodes(), node -> endpoint(BgpLab.IPV4, node, true));
    apply(
        List.of(
            PEER.formatted(BgpLab.NODE_AS, BgpLab.ROUTER_AS, Plan.ipv4Of(BgpLab.ROUTER)),
            POOL.formatted("web", BgpLab.IPV4 + "/32"),
            POOL.formatted("more", BgpBench.FURTHER_RANGE),
            ADVERTISEMENT.formatted("web")),
        Function.identity());
    addServices(List.of(BgpLab.IPV4), "Local");
  }

  /** Returns the command line of a node's speaker. Only its layer 2 mode uses memberlist. */
  List<String> speakerCommand(String node) {
    return List.of(
        tools.path("metallb-speaker"),
        "--kubeconfig=" + kubeconfig,
        "--namespace=" + NAMESPACE,
        "--node-name=" + node,
        "--pod-name=speaker-" + node);
  }

  void exclude(String node, boolean excluded) {
    String label = "node.kubernetes.io/exclude-from-external-load-balancers";
    kubectl.run("label", "node", node, label + (excluded ? "=" : "-"));
  }

  void setReady(String node, boolean ready) {
    apply(List.of(node), each -> endpoint(BgpLab.IPV4, each, ready));
  }

  /** Gives each of {@code ips} a Service with an endpoint, and returns whether one was new. */
  boolean serve(List<String> ips) {
    List<String> missing = ips.stream().filter(served::add).toList();
    apply(missing, ip -> endpoint(ip, "n1", true));
    addServices(missing, "Cluster");
    return !missing.isEmpty();
  }

  /** Makes the speakers announce, or withdraw, the IPs of {@link #serve}. */
  void advertise(boolean on) {
    kubectl.run(List.of(on ? "create" : "delete", "-f", "-"), ADVERTISEMENT.formatted("more"));
  }

  private void addServices(List<String> ips, String policy) {
    apply(ips, ip -> SERVICE.formatted(serviceOf(ip), policy));
    apply(ips, ip -> STATUS.formatted(serviceOf(ip), ip), "--subresource=status");
  }

  private void apply(List<String> items, Function<String, String> yaml, String... flags) {
    List<String> words = new ArrayList<>(List.of("apply", "--server-side", "-f", "-"));
    words.addAll(List.of(flags));
    items.stream()
        .map(yaml)
        .gather(Gatherers.windowFixed(OBJECTS_PER_RUN))
        .forEach(objects -> kubectl.run(words, String.join("---\n", objects)));
  }

  private static String endpoint(String ip, String node, boolean ready) {
    return ENDPOINT.formatted(serviceOf(ip), node, Plan.ipv4Of(node), ready);
  }

  private static String serviceOf(String ip) {
    return "ip-" + ip.replace('.', '-');
  }
}
