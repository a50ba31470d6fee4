package dev.starling.chaos.monitoring;

import dev.starling.chaos.Needs;
import dev.starling.chaos.bgp.BgpLab;
import dev.starling.chaos.bgp.StarlingSpeakers;
import dev.starling.chaos.bgp.router.Neighbor;
import dev.starling.chaos.bgp.router.Router;
import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.kube.Kubectl;
import dev.starling.chaos.kube.Server;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.nodes.SpeakerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Two groups of speakers and a Prometheus that scrapes them every second. The hosts n1 to n3 have
 * checks and a router; n4 assigns IPs from a pool, with an API server and no kubelet.
 */
final class MonitoredLab {
  /** The job that has the hosts, with no label but {@code instance}. */
  static final String HOSTS_JOB = "hosts";

  /** The job with a ServiceMonitor's labels. It has both groups, in two namespaces. */
  static final String PODS_JOB = "starling-metrics";

  private static final int CONTROL = 240;
  private static final String NAMESPACE = "starling-system";

  /** The timeouts are long, so that a busy machine causes no failover of its own. */
  private static final String HOSTS =
      """
      http: {address: 0.0.0.0}
      detection: {timeout: 2s}
      services:
        - {name: web, ips: [10.77.0.128, 10.77.0.129], prefer: [n1, n2]}
        - {name: mail, ips: [10.77.0.130], prefer: [n3]}
        - {name: pinned, ips: [10.77.0.131], nodes: [n1]}
        - name: routed
          ips: [198.51.100.100]
          announce: [bgp]
          checks: [{name: port, %s, interval: 200ms, onFailure: exclude}]
      bgp:
        localAs: 65001
        guardTimeout: 10s
        bfdProfiles: [{name: slow, receiveInterval: 2s, transmitInterval: 2s}]
        peers: [{address: 10.77.0.254, as: 65000, bfd: slow}]
      """
          .replace("%s", StarlingSpeakers.CHECK);

  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata:
        name: speaker-n4
        namespace: starling-system
        labels: {app.kubernetes.io/name: starling, app.kubernetes.io/component: speaker}
      spec: {nodeName: n4, hostNetwork: true, containers: [{name: speaker, image: none}]}
      status: {phase: Running, hostIP: 10.77.0.4, podIP: 10.77.0.4, podIPs: [{ip: 10.77.0.4}]}
      """;

  /** One Service gets an IP and has no endpoint; the other asks for an IP outside the pool. */
  private static final String OBJECTS =
      """
      {apiVersion: v1, kind: Node, metadata: {name: n4}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: served, namespace: default},
       spec: {type: LoadBalancer, ports: [{port: 80}]}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: pending, namespace: default},
       spec: {type: LoadBalancer, loadBalancerIP: 10.77.0.200, ports: [{port: 80}]}}
      ---
      """;

  private static final String SCRAPES =
      """
      global: {scrape_interval: 1s, evaluation_interval: 1s}
      rule_files: [starling-rules.yaml]
      scrape_configs:
        - job_name: hosts
          static_configs: [{targets: ["10.77.0.1:7473", "10.77.0.2:7473", "10.77.0.3:7473"]}]
        - job_name: starling-metrics
          static_configs:
            - {targets: ["10.77.0.1:7473"], labels: {node: n1, namespace: edge}}
            - {targets: ["10.77.0.2:7473"], labels: {node: n2, namespace: edge}}
            - {targets: ["10.77.0.3:7473"], labels: {node: n3, namespace: edge}}
            - {targets: ["10.77.0.4:7473"], labels: {node: n4, namespace: starling-system}}
          relabel_configs:
            - {target_label: cluster, replacement: lab}
            - {target_label: pod, source_labels: [node], replacement: speaker-$1}
      """;

  final StarlingSpeakers speakers;
  final Prometheus prometheus;

  /** Starts everything in {@code lab}, which ends it when it closes. */
  MonitoredLab(BgpLab lab) throws IOException, InterruptedException {
    KubeTools tools = KubeNeeds.assumeKube();
    String program = Prometheus.program("prometheus");
    lab.router().configure(lab.sessions(each -> each.with(Neighbor.Option.BFD)));
    speakers = new StarlingSpeakers(lab);
    speakers.configure(HOSTS);
    speakers.startAll();

    Namespace control = lab.network().attach("control", CONTROL);
    ControlPlane plane =
        ControlPlane.start(ControlPlaneSetup.of(tools).in(control, Plan.ipv4Of(CONTROL)));
    lab.onClose(plane::close);
    Server server = startPrometheus(plane, program);
    startAllocator(lab, plane);
    prometheus = new Prometheus(control);
    speakers.awaitGroup(lab.nodes());
    Patience.await("the first scrape", BgpLab.LIMIT, prometheus::isReady, server::lastLines);
  }

  /** Builds the network. */
  static BgpLab network() {
    return new BgpLab(Needs.routers(), 3, Router::bird, List.of(BgpLab.IPV4));
  }

  private static Server startPrometheus(ControlPlane plane, String program) throws IOException {
    Path folder = plane.newFolder("prometheus");
    Files.createSymbolicLink(folder.resolve("kustomize"), Needs.home().resolve("kustomize"));
    String extractRules = MonitoringPage.block("prometheusrule.yaml");
    Command.run(List.of("env", "--chdir=" + folder, "sh", "-ec", extractRules));
    Path settings = Files.writeString(folder.resolve("prometheus.yaml"), SCRAPES);
    Server server =
        plane.program(
            "prometheus",
            List.of(
                program,
                "--config.file=" + settings,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=" + Prometheus.ADDRESS));
    server.start();
    return server;
  }

  private static void startAllocator(BgpLab lab, ControlPlane plane) throws IOException {
    Kubectl kubectl = plane.kubectl();
    kubectl.run("create", "-k", lab.home().resolve("kustomize/overlays/load-balancer").toString());
    kubectl.apply(OBJECTS + POD);
    kubectl.run(List.of("apply", "--server-side", "--subresource=status", "-f", "-"), POD);
    String section =
        "{kubeconfig: %s, namespace: %s, assign: true, pools: [{name: lan, addresses: [%s]}]}"
            .formatted(
                plane.kubeconfig(NAMESPACE, "starling-speaker"), NAMESPACE, "10.77.0.144/30");
    Plan plan = new Plan(List.of("n4"), BgpLab.IPV4, BgpLab.IPV6);
    SpeakerFiles files =
        new SpeakerFiles(
            lab.folder(),
            plan,
            SpeakerSettings.standard(plan).inKubernetes(section).with("http.address", "0.0.0.0"));
    Namespace node = lab.network().attach("n4", 4);
    lab.onClose(new Speaker("n4", node, lab.home().resolve("bin/starling"), files)::retire);
  }
}
