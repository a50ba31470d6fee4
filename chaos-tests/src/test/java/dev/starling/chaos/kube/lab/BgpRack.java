package dev.starling.chaos.kube.lab;

import dev.starling.chaos.Lab;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.bgp.router.RouterSetup;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.netns.Plan;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** BIRD as the router of a lab's nodes, and MetalLB's objects that peer with it. */
final class BgpRack implements AutoCloseable {
  static final String IP = "198.51.100.1";
  static final String PASSWORD = "lab-md5";
  static final String ROUTER = Plan.ipv4Of(241);
  static final Duration LIMIT = Duration.ofSeconds(40);

  final Router router;
  private final Lab lab;
  private final ControlPlane plane;

  BgpRack(Lab lab, ControlPlane plane) {
    this(lab, plane, UnaryOperator.identity());
  }

  /** {@code options} changes the router's side of each session. */
  BgpRack(Lab lab, ControlPlane plane, UnaryOperator<Neighbor> options) {
    this.lab = lab;
    this.plane = plane;
    router = Router.bird(lab.network().attach("router", 241), plane.newFolder("router"));
    router.configure(
        RouterSetup.of(ROUTER, 65_000)
            .with(
                lab.plan().nodes().stream()
                    .map(node -> Neighbor.of(Plan.ipv4Of(node), 65_001).withPassword(PASSWORD))
                    .map(options)
                    .toList()));
  }

  void createObjects(String namespace, String nodeSelectors) {
    String objects =
        """
        apiVersion: v1
        kind: Secret
        type: kubernetes.io/basic-auth
        metadata: {name: bgp-password, namespace: %1$s}
        stringData: {password: %2$s}
        ---
        apiVersion: metallb.io/v1beta2
        kind: BGPPeer
        metadata: {name: tor, namespace: %1$s}
        spec:
          myASN: 65001
          peerASN: 65000
          peerAddress: %3$s
          passwordSecret: {name: bgp-password, namespace: %1$s}
          nodeSelectors: %4$s
        ---
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: routed, namespace: %1$s}
        spec: {addresses: [198.51.100.0/24]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: Community
        metadata: {name: names, namespace: %1$s}
        spec: {communities: [{name: lab, value: "65001:7"}]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: BGPAdvertisement
        metadata: {name: routed, namespace: %1$s}
        spec: {ipAddressPools: [routed], communities: [lab]}
        """
            .formatted(namespace, PASSWORD, ROUTER, nodeSelectors);
    plane.kubectl().apply(objects);
  }

  /** Turns BGP on in a node's settings. {@code more} is further keys, each after a comma. */
  void enableBgp(String node, String more) {
    String bgp = "{frr: {sockets: %s}%s}".formatted(plane.newFolder("frr-" + node), more);
    lab.files().configure(node, lab.files().settings(node).with("bgp", bgp));
  }

  /** Waits until the router's kernel sends {@link #IP} to exactly these nodes. */
  long awaitRoute(List<String> nodes) {
    return router.table().await(IP, nodes.stream().map(Plan::ipv4Of).toList(), LIMIT);
  }

  /** Returns how often each node's session was established. */
  List<Long> sessions() {
    return lab.plan().nodes().stream()
        .map(node -> (long) router.timesEstablished(Plan.ipv4Of(node)))
        .toList();
  }

  @Override
  public void close() {
    router.close();
  }
}
