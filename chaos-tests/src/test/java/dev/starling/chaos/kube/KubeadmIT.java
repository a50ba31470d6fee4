package dev.starling.chaos.kube;

import static dev.starling.chaos.kube.ControlNodes.IP;
import static dev.starling.chaos.kube.ControlNodes.NODES;
import static dev.starling.chaos.kube.ControlNodes.RANKED;
import static dev.starling.chaos.kube.ControlNodes.without;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of docs/guides/api-server.md, with kubeadm's own static Pods and a stacked etcd. */
@Tag("long")
@Tag("control-plane")
@Tag("alone")
class KubeadmIT {
  private static final String TOKEN = "abcdef.0123456789abcdef";
  private static final String CERTIFICATE_KEY = "0123456789abcdef".repeat(4);
  private static final String REPOSITORY = "starling.test";

  /** conda-forge's etcd lacks the paths that kubeadm probes. */
  private static final String WITHOUT_PROBES =
      """
      [{"op": "remove", "path": "/spec/containers/0/startupProbe"},
       {"op": "remove", "path": "/spec/containers/0/livenessProbe"}]
      """;

  private @Nullable ControlNodes started;

  private KubeTools tools;
  private ControlNodes lab;
  private Path programs;
  private Path patches;

  @BeforeEach
  void prepare() throws IOException, InterruptedException {
    tools = KubeNeeds.assumeNodes();
    lab = ControlNodes.prepare(ControlPlaneSetup.of(tools));
    started = lab;
    for (String name : List.of("kube-apiserver", "kube-controller-manager", "kube-scheduler")) {
      addImage(name, version());
    }
    addImage("etcd", etcdVersion());
    patches = lab.plane().newFolder("patches");
    Files.writeString(patches.resolve("etcd+json.json"), WITHOUT_PROBES);
    // A PATH without systemctl: kubeadm must not restart a kubelet of the machine itself.
    programs = lab.plane().newFolder("programs");
    Files.createSymbolicLink(programs.resolve("kubelet"), Path.of(tools.path("kubelet")));
    for (String name : List.of("cp", "losetup", "mount")) {
      Path found = Path.of(Command.run(List.of("which", name)));
      Files.createSymbolicLink(programs.resolve(name), found);
    }
    for (String node : NODES) {
      // As kubeadm configures it: the kubelet starts its static Pods before it has a certificate.
      lab.append(node, "kubelet.yaml", "rotateCertificates: true\n");
      lab.append(
          node,
          "node",
          """
          kubelet_flags=(--kubeconfig=/etc/kubernetes/kubelet.conf
            --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf)
          """);
    }
  }

  @AfterEach
  void close() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  void kubeadmBuildsAClusterThroughTheAddressThatSurvivesTwoFaults() throws IOException {
    String first = RANKED.getLast();
    assertThat(kubeadm(first, "init", initConfiguration(), "--upload-certs"))
        .contains("Your Kubernetes control-plane has initialized successfully");
    Kubectl kubectl = lab.plane().kubectl().as(lab.file(first, "kubernetes/admin.conf"));
    assertThat(kubectl.run("config", "view")).contains("server: https://" + IP + ":6443");
    for (String node : without(first)) {
      assertThat(kubeadm(node, "join", joinConfiguration()))
          .contains("a new control plane instance was created");
    }
    lab.await("all are healthy", () -> lab.nodesWith(IP).equals(NODES));
    lab.awaitKubelets(kubectl, NODES);
    assertThat(kubectl.run("get", "nodes", "-o=wide")).doesNotContain(IP);

    String dark = lab.awaitOwnerAmong(IP, List.of(RANKED.getFirst()));
    lab.cut(dark);
    lab.powerOff(dark);
    lab.awaitOwnerAmong(IP, without(dark));
    lab.awaitServed(kubectl, "/readyz");
    lab.awaitKubelets(kubectl, without(dark));

    String stopped = lab.awaitOwnerAmong(IP, without(dark));
    Files.delete(lab.file(stopped, "kubernetes/manifests/kube-apiserver.yaml"));
    lab.awaitOwnerAmong(IP, without(dark, stopped));
    lab.awaitServed(kubectl, "/readyz");
    // kubeadm points the kubelet of a control-plane node at that node's own API server.
    lab.awaitKubelets(kubectl, without(dark, stopped));
  }

  /** Boots the node, runs kubeadm on it, and returns the output. */
  private String kubeadm(String node, String command, String configuration, String... flags)
      throws IOException {
    lab.boot(node);
    lab.await("the kubelet is started", () -> Files.exists(lab.file(node, "kubelet.log")));
    // The lab has no name server, and kubeadm would wait for one. The node has its own /etc.
    String hosts = "127.0.0.1 localhost\n" + Plan.ipv4Of(node) + " " + node + "\n";
    Command.run(lab.node(node).command(List.of("tee", "/etc/hosts")), hosts);
    String common =
        """
        nodeRegistration:
          criSocket: unix://%s
          imagePullPolicy: Never
          # These test the machine that the lab runs on.
          ignorePreflightErrors: [SystemVerification, NumCPU, Mem, Swap]
        timeouts: {controlPlaneComponentHealthCheck: 2m}
        patches: {directory: %s}
        """
            .formatted(lab.file(node, "containerd.sock"), patches);
    Path file = Files.writeString(lab.file(node, "kubeadm.yaml"), configuration + common);
    List<String> words =
        new ArrayList<>(List.of("env", "PATH=" + programs, tools.path("kubeadm"), command));
    words.add("--config=" + file);
    words.addAll(List.of(flags));
    Server run = new Server("kubeadm-" + node, lab.node(node).command(words), lab.plane().folder());
    run.start();
    Patience.await("kubeadm ends", Duration.ofMinutes(6), () -> !run.isRunning(), run::lastLines);
    return Files.readString(run.log());
  }

  private String initConfiguration() {
    return """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        controlPlaneEndpoint: %s:6443
        kubernetesVersion: %s
        imageRepository: %s
        etcd: {local: {imageTag: %s}}
        dns: {disabled: true}
        proxy: {disabled: true}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        bootstrapTokens: [{token: %s}]
        certificateKey: %s
        """
        .formatted(IP, version(), REPOSITORY, etcdVersion(), TOKEN, CERTIFICATE_KEY);
  }

  private static String joinConfiguration() {
    return """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: JoinConfiguration
        discovery:
          bootstrapToken: {apiServerEndpoint: "%s:6443", token: %s, unsafeSkipCAVerification: true}
        controlPlane: {certificateKey: %s}
        """
        .formatted(IP, TOKEN, CERTIFICATE_KEY);
  }

  private void addImage(String name, String tag) throws IOException {
    Path root = lab.plane().newFolder("root-" + name);
    Path program = Files.createDirectories(root.resolve("usr/local/bin")).resolve(name);
    Files.copy(Path.of(tools.path(name)), program);
    // conda-forge's programs use no library, but start through the dynamic loader.
    for (String loader : List.of("lib64/ld-linux-x86-64.so.2", "lib/ld-linux-aarch64.so.1")) {
      if (Files.exists(Path.of("/", loader))) {
        Files.createDirectories(root.resolve(loader).resolveSibling(""));
        Files.copy(Path.of("/", loader), root.resolve(loader));
      }
    }
    Path archive = root.resolveSibling(name + ".tar");
    String image = REPOSITORY + "/" + name + ":" + tag;
    Command.run(List.of(tools.script("image"), archive.toString(), image, root.toString(), name));
    for (String node : NODES) {
      Files.createLink(lab.file(node, "images/" + name + ".tar"), archive);
    }
  }

  private String version() {
    return Command.run(List.of(tools.path("kubeadm"), "version", "--output=short"));
  }

  private String etcdVersion() {
    String first =
        Command.run(List.of(tools.path("etcd"), "--version")).lines().findFirst().orElseThrow();
    return first.substring(first.lastIndexOf(' ') + 1);
  }
}
