package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.RoutedClients;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.Server;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.TcpServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gateways with a real kube-proxy: in mode iptables on one node, and nftables on the others. */
@Tag("kubernetes")
@Tag("long")
@SuppressWarnings("NullAway.Init")
class PoolGatewayIT extends SpeakersCase {
  private static final String ANNOTATION = "starling.dev/gateway";
  private static final List<String> CLUSTER = List.of("10.77.0.190", "fd77::f190");
  private static final List<String> LOCAL = List.of("10.77.0.191", "fd77::f191");
  private static final List<String> ON_HOST = List.of("10.77.0.192", "fd77::f192");
  private static final List<String> ALL =
      Stream.of(CLUSTER, LOCAL, ON_HOST).flatMap(List::stream).toList();

  private RoutedClients clients;
  private List<String> nodes;

  @Override
  LabSetup setup(LabSetup usual) {
    KubeNeeds.assumeNodes();
    return usual.withNetworkBehind().with(all -> all.with("restartGrace", "30s"));
  }

  @Override
  String moreOf(String node) {
    return ", ping: true, cacheFile: " + lab.files().configuration(node).resolveSibling("cache");
  }

  @Test
  void translatedRepliesTakeTheGatewayUnderBothTrafficPolicies() {
    deploy();
    clients.assertCutOff(ALL);
    clients.doctor(owner).has("gateway", "warning", "leave by eth1");

    annotatePool("=" + RoutedClients.GATEWAYS);
    clients.awaitServed(CLUSTER, nodes);
    clients.awaitServed(ALL, List.of());
    for (String ip : ALL) {
      assertThat(Command.run(clients.far().command(List.of("ping", "-c2", "-i0.2", "-w10", ip))))
          .contains(" 0% packet loss");
    }
    for (String node : nodes) {
      clients.awaitServed(lab.network().node(node), CLUSTER, nodes);
      clients.awaitServed(lab.network().node(node + "pod"), CLUSTER, nodes);
    }
    assertThat(clients.doctor(owner).complaints()).noneMatch(it -> it.contains("route"));

    cluster.annotate("service", "local", "starling.dev/balance=true");
    clients.awaitServed(LOCAL, nodes);
    // A saved ruleset must load again.
    String script =
        "for f in ip ip6; do t=\"table $f starling_replies-lab\";"
            + " nft list $t | unshare -n nft -f -; nft delete $t; done";
    nodes.forEach(node -> clients.run(node, script));
    clients.awaitServed(LOCAL, nodes);

    crashWithoutTheApiServer();
    loseTheDefaultRoute();
    makeAServiceIpTheDefaultGateway();

    cluster.annotate("service", "cluster", ANNOTATION + "=" + RoutedClients.GATEWAYS);
    annotatePool("-");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> RoutedClients.ask(clients.far(), ON_HOST.getLast()).isEmpty());
    clients.awaitServed(CLUSTER, nodes);
    cluster.annotate("service", "cluster", ANNOTATION + "=router");
    nodes.forEach(clients::awaitNoTraces);
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(cluster.events("cluster"))
                    .anyMatch(it -> it.contains("is not an IP address")));
    assertThat(nodes)
        .allMatch(it -> clients.run(it, "cat /proc/sys/net/ipv4/conf/eth0/rp_filter").equals("1"));

    serveASubnetWithoutNodeAddresses();
  }

  /** The router answers no ARP request from another subnet. */
  private void addPublicSubnet() {
    clients.run(
        "router",
        "ip address add 198.51.100.1/30 dev eth0; ip address add 2001:db8:20::1/64 dev eth0;"
            + " echo 2 >/proc/sys/net/ipv4/conf/eth0/arp_ignore");
    for (String node : nodes) {
      clients.run(
          node,
          "ip link add dmz link eth0 up type macvlan mode bridge; cd /proc/sys/net/ipv4; echo 2 >conf/dmz/rp_filter;"
              + " echo 1 >conf/dmz/arp_ignore; echo 1000 >neigh/dmz/base_reachable_time_ms");
    }
    plane
        .kubectl()
        .apply(
            """
            apiVersion: metallb.io/v1beta1
            kind: IPAddressPool
            metadata: {name: dmz, namespace: %s}
            spec: {addresses: [198.51.100.2/32, '2001:db8:20::2/128']}
            """
                .formatted(Installation.NAMESPACE));
    cluster.advertise("{ipAddressPools: [lab]}");
    cluster.advertise("dmz", "{ipAddressPools: [dmz], interfaces: [dmz]}");
  }

  private void serveASubnetWithoutNodeAddresses() {
    List<String> ips = List.of("198.51.100.2", "2001:db8:20::2");
    addPublicSubnet();
    addService("public", "Cluster", ips, "10.244.#.2", "fd24:#::2");
    cluster.annotate("service", "public", ANNOTATION + "=10.78.0.253");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readString(lab.files().log(owner)).contains("not on that IP's link"));
    cluster.annotate("service", "public", ANNOTATION + "=198.51.100.9");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readString(lab.files().log(owner)).contains("does not answer on dmz"));
    assertThat(clients.traces(owner)).isEmpty();

    cluster.annotate("service", "public", ANNOTATION + "=198.51.100.1, 2001:db8:20::1");
    clients.awaitServed(clients.far(), ips, nodes);
    String first = Plan.order(nodes, ips.getFirst()).getFirst();
    clients.assertServedDuring(
        ips,
        () -> {
          restart(List.of(first), Posix.SIGKILL);
          Steadiness.await(lab);
          // Outlasts the kernel's own attempts to confirm the router.
          Patience.pause(10_000);
        });
    cluster.annotate("node", first, DRAIN + "=true");
    undo.add(() -> cluster.annotate("node", first, DRAIN + "-"));
    String mac = clients.run(first, "cat /sys/class/net/dmz/address");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> !clients.run("router", "ip neighbour show " + ips.getFirst()).contains(mac));
    clients.awaitServed(clients.far(), ips, nodes);

    cluster.annotate("service", "public", ANNOTATION + "=fe80::253");
    nodes.forEach(
        it ->
            Awaitility.await()
                .atMost(LIMIT)
                .until(() -> clients.run(it, "ip -4 address show dmz").isEmpty()));
    clients.awaitServed(clients.far(), List.of(ips.getLast()), nodes);
  }

  private void crashWithoutTheApiServer() {
    String node = Plan.order(nodes, CLUSTER.getFirst()).getFirst();
    Path cache = lab.files().configuration(node).resolveSibling("cache");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readString(cache).contains("starling.dev/balance"));
    String before = clients.traces(node);
    plane.apiServer().freeze();
    clients.assertServedDuring(
        CLUSTER,
        () -> {
          restart(List.of(node), Posix.SIGKILL);
          Steadiness.await(lab);
        });
    assertThat(clients.traces(node)).isEqualTo(before);
    plane.apiServer().thaw();
  }

  private void loseTheDefaultRoute() {
    String route = clients.run(owner, "ip route show default");
    clients.run(owner, "ip route del default");
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> Files.readString(lab.files().log(owner)).contains("needs a default route"));
    clients.run(owner, "ip route add " + route);
  }

  private void makeAServiceIpTheDefaultGateway() {
    String route = " default via " + CLUSTER.getFirst() + " dev eth0 metric 9999";
    clients.run(owner, "ip route add" + route);
    clients.doctor(owner).has("addresses", "warning", "default gateway", CLUSTER.getFirst());
    clients.run(owner, "ip route del" + route);
  }

  private void annotatePool(String change) {
    plane
        .kubectl()
        .run("annotate", "ipaddresspool", "lab", "-n", Installation.NAMESPACE, ANNOTATION + change);
  }

  private void deploy() {
    nodes = lab.plan().nodes();
    clients = new RoutedClients(lab);
    // The nodes themselves serve the lab's own Service.
    cluster.label("service", "web", "service.kubernetes.io/service-proxy-name=none");
    addService("cluster", "Cluster", CLUSTER, "10.244.#.2", "fd24:#::2");
    addService("local", "Local", LOCAL, "10.244.#.2", "fd24:#::2");
    addService("on-host", "Local", ON_HOST, "10.78.0.#", "fd78::#");
    for (String node : nodes) {
      Namespace host = lab.network().node(node);
      Namespace pod =
          clients.attachTo(host, node + "pod", of(node, "10.244.#."), of(node, "fd24:#::"));
      for (String other : without(node)) {
        host.ip(
            of(
                other,
                "route add 10.244.#.0/24 via 10.78.0.#\nroute add fd24:#::/64 via fd78::#\n"));
      }
      undo.add(TcpServer.echoing(pod, node, RoutedClients.PORT)::close);
      undo.add(TcpServer.echoing(host, node, RoutedClients.PORT)::close);
      startProxy(node);
    }
  }

  private static String of(String node, String pattern) {
    return pattern.replace("#", Integer.toString(Plan.number(node)));
  }

  private void startProxy(String node) {
    patchStatus(
        "node",
        node,
        "status: {addresses: [{type: InternalIP, address: %s}]}".formatted(Plan.ipv4Of(node)));
    Server proxy =
        plane.program(
            "kube-proxy-" + node,
            lab.network().node(node),
            List.of(
                plane.setup().tools().path("kube-proxy"),
                "--kubeconfig=" + plane.kubeconfig(),
                "--hostname-override=" + node,
                "--proxy-mode=" + (node.equals(owner) ? "iptables" : "nftables"),
                "--cluster-cidr=10.244.0.0/16,fd24::/16",
                "--conntrack-max-per-core=0"));
    proxy.start();
    undo.add(proxy::kill);
  }

  private void addService(String name, String policy, List<String> ips, String... endpoints) {
    var yaml =
        new StringBuilder(
            """
        apiVersion: v1
        kind: Service
        metadata: {name: %s}
        spec:
          type: LoadBalancer
          externalTrafficPolicy: %s
          ipFamilyPolicy: RequireDualStack
          ports: [{port: %s}]
        """
                .formatted(name, policy, RoutedClients.PORT));
    for (String address : endpoints) {
      List<String> all =
          nodes.stream()
              .map(it -> "{addresses: ['%s'], nodeName: %s}".formatted(of(it, address), it))
              .toList();
      yaml.append(
          """
          ---
          apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: {name: %1$s-%2$s, labels: {kubernetes.io/service-name: %1$s}}
          addressType: IPv%2$s
          ports: [{name: '', port: %3$s}]
          endpoints: %4$s
          """
              .formatted(name, address.contains(":") ? 6 : 4, RoutedClients.PORT, all));
    }
    plane.kubectl().apply(yaml.toString());
    patchStatus("service", name, Workload.assigned(ips));
  }

  private void patchStatus(String kind, String name, String patch) {
    plane.kubectl().run("patch", kind, name, "--subresource=status", "--type=merge", "-p", patch);
  }
}
