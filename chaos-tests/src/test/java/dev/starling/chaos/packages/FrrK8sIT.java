package dev.starling.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.kube.ControlPlane;
import dev.starling.chaos.kube.ControlPlaneSetup;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.netns.Patience;
import dev.starling.core.Effect;
import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.Timers;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.write.frrk8s.rules.FrrConfigurationName;
import dev.starling.speaker.announce.bgp.FrrK8sWorker;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.status.node.RoutingStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * The backend against a real API server, with the chart's rights. The test writes frr-k8s's
 * reports.
 */
@Tag("packages")
@Tag("bgp")
@Tag("long")
final class FrrK8sIT {
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final String PREFIX = "198.51.100.1/32";

  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private ControlPlane plane;
  private FrrK8sWorker worker;

  @BeforeEach
  void start() {
    plane = ControlPlane.start(ControlPlaneSetup.of(KubeNeeds.assumeKube()));
    plane
        .kubectl()
        .apply(
            """
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: frr}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: starling-speaker}}
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: host1}}}
        """);
    worker = startWorker();
  }

  @AfterEach
  void close() throws InterruptedException {
    if (worker != null) {
      worker.beginStop(Duration.ZERO);
      worker.awaitStop();
    }
    if (plane != null) {
      plane.close();
    }
    assertThat(errors).isEmpty();
  }

  @Test
  void theObjectFollowsTheSpeakerAndEachObstacleIsNamed() throws InterruptedException {
    awaitProblem("frr_k8s_refused", "forbidden");
    installChart();
    awaitProblem("frr_k8s_missing", "404");
    plane
        .kubectl()
        .apply(
            crd("FRRConfiguration", "Namespaced")
                + crd("BGPSessionState", "Namespaced")
                + crd("FRRNodeState", "Cluster"));
    awaitProblem("frr_k8s_missing", "no FRRNodeState n1");

    report("line 7: Unknown command", "");
    awaitProblem("frr_k8s_failed", "cannot reload FRR (line 7: Unknown command)");
    assertThat(status().routes().getFirst().delivered()).isFalse();
    report("success", "network " + PREFIX);
    await(() -> status().converged() && status().routes().getFirst().delivered());

    String spec = stored("spec");
    assertThat(spec).contains(PREFIX, "host1");
    plane
        .kubectl()
        .run(
            "patch",
            "frrconfiguration/starling-n1",
            "-n=frr",
            "--type=merge",
            "-p=spec: {raw: {rawConfig: x}}");
    await(() -> stored("spec").equals(spec));
    plane.kubectl().run("delete", "frrconfiguration/starling-n1", "-n=frr", "--wait=false");
    await(() -> stored("spec").equals(spec));

    String version = stored("metadata.resourceVersion");
    worker.beginRestart();
    worker.awaitStop();
    worker = startWorker();
    await(() -> status().converged());
    assertThat(stored("metadata.resourceVersion")).isEqualTo(version);

    worker.beginStop(LIMIT);
    worker.awaitStop();
    assertThat(stored("spec")).isEmpty();

    worker = startWorker();
    await(() -> status().converged());
    plane.apiServer().kill();
    awaitProblem("frr_k8s_unreachable", "neither announce nor withdraw");
    assertThat(status().routes().getFirst().delivered()).isTrue();
  }

  private void installChart() {
    String values = "--set=bgp.enabled=true,bgp.backend=frr-k8s,bgp.frrK8s.namespace=frr";
    String yaml = Helm.assume(4).template(List.of("--namespace=default", values)).output();
    List<JsonNode> objects = PackageFiles.documents(yaml);
    assertThat(PackageFiles.only(objects, "DaemonSet").toString())
        .doesNotContainIgnoringCase("frr");
    assertThat(PackageFiles.settings(objects)).contains("backend: frr-k8s", "namespace: frr");
    plane.kubectl().apply(yaml);
  }

  private FrrK8sWorker startWorker() {
    var access = new KubeAccess.Kubeconfig(plane.kubeconfig("default", "starling-speaker"));
    var started =
        new FrrK8sWorker(
            access,
            new FrrConfigurationName("frr", "n1"),
            () -> BgpSettings.NONE,
            _ -> {},
            errors::add);
    Neighbor tor =
        new Neighbor(
            "tor",
            new PeerAddress.Ip(ServiceIp.of("192.0.2.254")),
            Neighbor.PORT,
            new RemoteAs.Fixed(65_000),
            65_001,
            null,
            Timers.DEFAULT,
            null,
            false,
            false,
            false,
            null);
    var router = new Router(65_001, ServiceIp.of("192.0.2.1"), 0, List.of(tor), List.of());
    var peer = new PeerCandidate(tor, 65_001, null, "settings", new TreeMap<>());
    ServiceIp ip = ServiceIp.of("198.51.100.1");
    var web =
        new RoutedService(
            "web",
            new TreeSet<>(List.of(ip)),
            List.of(Advertisement.PLAIN),
            false,
            false,
            false,
            "");
    var plan =
        new BgpPlan(
            new Peering(router, List.of(peer), List.of()), List.of(web), false, Duration.ZERO);
    var status =
        new BgpStatus(
            plan,
            List.of(new BgpStatus.Route(web, ip, "")),
            BgpStatus.FastWithdrawal.OFF,
            List.of());
    started.apply(
        new Effect.SetRoutes(new Routing(router, status.sharedPrefixes(), 0, true), status));
    return started;
  }

  private static String crd(String kind, String scope) {
    return """
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: %1$ss.frrk8s.metallb.io}
        spec:
          group: frrk8s.metallb.io
          names: {plural: %1$ss, kind: %2$s}
          scope: %3$s
          versions:
            - name: v1beta1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
        .formatted(kind.toLowerCase(Locale.ROOT), kind, scope);
  }

  private void report(String reload, String running) {
    plane
        .kubectl()
        .apply(
            """
        apiVersion: frrk8s.metallb.io/v1beta1
        kind: BGPSessionState
        metadata: {name: n1-a, namespace: frr, labels: {frrk8s.metallb.io/node: n1}}
        status: {peer: 192.0.2.254, bgpStatus: Established}
        ---
        apiVersion: frrk8s.metallb.io/v1beta1
        kind: FRRNodeState
        metadata: {name: n1}
        status: {lastConversionResult: success, lastReloadResult: "%s", runningConfig: "%s"}
        """
                .formatted(reload, running));
  }

  private String stored(String field) {
    return plane
        .kubectl()
        .run("get", "frrconfigurations", "-n=frr", "-o=jsonpath={.items[*]." + field + "}");
  }

  private RoutingStatus status() {
    return Objects.requireNonNull(BgpFields.of(worker.report()));
  }

  private void awaitProblem(String cause, String text) {
    await(
        () ->
            Objects.requireNonNull(worker.report().frrK8s()).problems().stream()
                .anyMatch(it -> it.cause().equals(cause) && it.message().contains(text)));
  }

  private void await(BooleanSupplier reached) {
    Patience.await(
        "the backend's next state", LIMIT, reached, () -> worker.report().frrK8s() + " " + errors);
  }
}
