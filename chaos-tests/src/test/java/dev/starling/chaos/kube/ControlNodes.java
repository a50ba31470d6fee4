package dev.starling.chaos.kube;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.StatusPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three control-plane nodes with the files of {@code starling manifest static-pod}. Every
 * kubeconfig names the service IP. A fourth machine is the gateway, and runs kubectl.
 */
final class ControlNodes implements AutoCloseable {
  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final String IP = Plan.of(NODES.size()).ipv4();
  static final String INGRESS_IP = "10.77.0.129";
  static final String BUSYBOX = "starling.test/busybox:1";

  /** The nodes in the order of the hash for {@link #IP}. */
  static final List<String> RANKED = Plan.order(NODES, IP);

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int STATUS_PORT = 7475;
  private static final int POLL_MILLIS = 200;

  private final KubeFolder folder;
  private final Network network;
  private final ControlPlane plane;
  private final SortedMap<String, KubeNode> nodes = new TreeMap<>();
  private final SortedMap<String, Server> apiServers = new TreeMap<>();
  private final SortedMap<String, StatusPage> pages = new TreeMap<>();

  private ControlNodes(
      ControlPlaneSetup setup, KubeFolder folder, List<String> options, List<Path> moreImages)
      throws IOException {
    this.folder = folder;
    Plan plan = Plan.of(NODES.size());
    String prefix = "api" + ProcessHandle.current().pid();
    folder.write("namespaces", KubeCluster.names(plan, prefix));
    network = Network.build(prefix, plan);
    Namespace control = network.attach("control", KubeCluster.CONTROL);
    plane =
        new ControlPlane(
            setup.in(control, IP).withFlag("etcd", "--listen-client-urls=http://0.0.0.0:2379"),
            folder);
    KubeTools tools = setup.tools();
    List<Path> images =
        new ArrayList<>(
            List.of(
                SpeakerImage.archive(),
                Images.pause(tools, folder.path()),
                Images.busybox(tools, folder.path(), BUSYBOX, List.of("/bin/sh"))));
    images.addAll(moreImages);
    Path files = generateFiles(tools, options);
    for (String name : NODES) {
      KubeCluster.route(network, plan, name);
      NodeSetup node = KubeCluster.nodeSetup(network, name, setup.controllers(), images);
      node.namespace().call(ControlNodes::resetArpSysctls);
      nodes.put(name, new KubeNode(plane, node));
      append(name, "kubelet.yaml", "staticPodPath: /etc/kubernetes/manifests\n");
      // A kubelet that started before its API server creates the mirror Pod at its next sync.
      append(name, "kubelet.yaml", "syncFrequency: 5s\n");
      Command.run(List.of("cp", "-a", files.toString(), file(name, "kubernetes").toString()));
      apiServers.put(name, plane.programs().apiServerOn(node, Plan.ipv4Of(KubeCluster.CONTROL)));
      pages.put(name, new StatusPage(node.namespace(), POLL_MILLIS, STATUS_PORT));
    }
  }

  /** Makes the machines and their files, and starts nothing. With controllers it has kube-proxy. */
  static ControlNodes prepare(ControlPlaneSetup setup) throws IOException, InterruptedException {
    return prepare(setup, List.of(), List.of());
  }

  /** The same with further options of {@code manifest static-pod}, and further images. */
  static ControlNodes prepare(ControlPlaneSetup setup, List<String> options, List<Path> images)
      throws IOException, InterruptedException {
    SpeakerImage.assumeMade();
    KubeFolder folder = KubeFolder.make(setup.tools());
    try {
      return new ControlNodes(setup, folder, options, images);
    } catch (IOException | RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  private Path generateFiles(KubeTools tools, List<String> options) {
    Path files = folder.file("generated");
    List<String> words =
        List.of(
            tools.home().resolve("bin/starling").toString(),
            "manifest",
            "static-pod",
            "--ip=" + IP,
            NODES.stream()
                .map(node -> node + "=" + Plan.ipv4Of(node))
                .collect(Collectors.joining(",", "--peers=", "")),
            "--ingress-ip=" + INGRESS_IP,
            "--ingress-check=http://127.0.0.1:10254/healthz",
            "--output-dir=" + files);
    Command.run(Stream.concat(words.stream(), options.stream()).toList());
    return files;
  }

  /** The lab prepares its hosts. These must work with the kernel's defaults. */
  private static Path resetArpSysctls() throws IOException {
    Path all = Path.of("/proc/sys/net/ipv4/conf/all");
    Files.writeString(all.resolve("arp_ignore"), "0");
    return Files.writeString(all.resolve("arp_announce"), "0");
  }

  ControlPlane plane() {
    return plane;
  }

  KubeNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /** The kube-apiserver of a node. All share the etcd of {@link #plane}. */
  Server apiServer(String node) {
    return Objects.requireNonNull(apiServers.get(node));
  }

  /** A file in the node's folder; {@code kubernetes} is its /etc/kubernetes. */
  Path file(String node, String name) {
    return folder.file(node + "/" + name);
  }

  void append(String node, String name, String text) {
    folder.write(node + "/" + name, folder.read(node + "/" + name) + text);
  }

  /** Pulls the cable, and returns the moment before. {@link #powerOff} completes a power cut. */
  long cut(String node) {
    return network.onSwitch(Network.cut(node));
  }

  void powerOff(String node) {
    if (apiServer(node).isRunning()) {
      apiServer(node).kill();
    }
    node(node).powerOff();
  }

  void boot(String node) {
    network.onSwitch(Network.join(node));
    node(node).boot();
  }

  Optional<NodeStatus> status(String node) {
    return Objects.requireNonNull(pages.get(node)).last();
  }

  /** The nodes whose speaker answers for {@code ip}. */
  List<String> owners(String ip) {
    return NODES.stream()
        .filter(node -> status(node).filter(status -> status.answersFor(ip)).isPresent())
        .toList();
  }

  /** The nodes that have {@code ip} on a link. */
  List<String> nodesWith(String ip) {
    return NODES.stream()
        .filter(node -> ip(network.node(node), "address").contains(" " + ip + "/"))
        .toList();
  }

  /** Waits until one speaker answers, which is among {@code candidates}, and returns its node. */
  String awaitOwnerAmong(String ip, Collection<String> candidates) {
    List<String> seen = new ArrayList<>();
    await(
        "one of " + candidates + " owns " + ip,
        () -> {
          seen.clear();
          seen.addAll(owners(ip));
          return seen.size() == 1 && candidates.containsAll(seen);
        });
    return seen.getFirst();
  }

  /** Waits until kubectl gets {@code ok} for a path, from the MAC address of the owner. */
  void awaitServed(Kubectl kubectl, String path) {
    await(
        "kubectl gets " + path + " from the owner",
        () ->
            kubectl.attempt(List.of("get", "--raw=" + path, "--request-timeout=5s"), "").isSuccess()
                && owners(IP).stream()
                    .map(Plan::macOf)
                    .anyMatch(ip(network.node("control"), "neighbour", "show", IP)::contains));
  }

  /** Waits until the kubelet of each of these nodes has renewed its Lease once more. */
  void awaitKubelets(Kubectl kubectl, Collection<String> names) {
    Instant since = Instant.now();
    for (String node : names) {
      List<String> words =
          List.of("get", "lease", node, "-n=kube-node-lease", "-o=jsonpath={.spec.renewTime}");
      await(
          "the kubelet of " + node + " reaches an API server",
          () -> {
            Outcome lease = kubectl.attempt(words, "");
            return lease.isSuccess() && Instant.parse(lease.output()).isAfter(since);
          });
    }
  }

  void await(String what, BooleanSupplier reached) {
    System.out.println(Instant.now() + " waiting until " + what);
    Patience.await(
        what,
        LIMIT,
        () -> {
          Patience.pause(POLL_MILLIS);
          return reached.getAsBoolean();
        },
        () -> NODES.stream().map(this::status).toList() + ", address on " + nodesWith(IP));
  }

  /** The lab's client, which is no node. */
  Namespace client() {
    return network.client();
  }

  static List<String> without(String... some) {
    return NODES.stream().filter(node -> !List.of(some).contains(node)).toList();
  }

  private static String ip(Namespace where, String... words) {
    List<String> all = new ArrayList<>(List.of("ip", "-netns", where.name()));
    all.addAll(List.of(words));
    return Command.run(all);
  }

  @Override
  public void close() {
    pages.values().forEach(StatusPage::close);
    folder.close();
  }
}
