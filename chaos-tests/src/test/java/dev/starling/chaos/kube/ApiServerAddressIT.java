package dev.starling.chaos.kube;

import static dev.starling.chaos.kube.ControlNodes.INGRESS_IP;
import static dev.starling.chaos.kube.ControlNodes.IP;
import static dev.starling.chaos.kube.ControlNodes.NODES;
import static dev.starling.chaos.kube.ControlNodes.RANKED;
import static dev.starling.chaos.kube.ControlNodes.without;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steps;
import dev.starling.chaos.netns.Command;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of a control plane behind the static Pod. Each test continues the one before. */
@Steps
@Tag("control-plane")
@Tag("alone")
@Tag("long")
class ApiServerAddressIT {
  /** Last by the hash, so each node that joins would take the IP if nothing held it back. */
  private static final String FIRST = RANKED.getLast();

  private @Nullable ControlNodes started;

  private ControlNodes lab;
  private Kubectl kubectl;

  @BeforeAll
  void prepare() throws IOException, InterruptedException {
    lab = ControlNodes.prepare(ControlPlaneSetup.of(KubeNeeds.assumeNodes()));
    started = lab;
    kubectl = lab.plane().kubectl();
  }

  @AfterAll
  void close() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  @Order(1)
  void theFirstNodeHasTheAddressBeforeAnyApiServerExists() {
    lab.plane().etcd().start();
    lab.boot(FIRST);
    lab.awaitOwnerAmong(IP, List.of(FIRST));

    lab.apiServer(FIRST).start();

    lab.awaitServed(kubectl, "/readyz");
    lab.awaitKubelets(kubectl, List.of(FIRST));
  }

  @Test
  @Order(2)
  void theOthersJoinThroughTheAddressAndLeaveItWithTheFirst() {
    without(FIRST).forEach(lab::boot);
    lab.await("all speakers are members", () -> NODES.stream().allMatch(this::seesAll));
    lab.awaitKubelets(kubectl, NODES);
    assertThat(lab.nodesWith(IP)).containsExactly(FIRST);

    without(FIRST).forEach(node -> lab.apiServer(node).start());

    lab.await("a second node is healthy", () -> lab.nodesWith(IP).size() > 1);
    lab.awaitServed(kubectl, "/readyz");
    assertThat(lab.owners(IP)).as("until failback has passed").containsExactly(FIRST);
    lab.await("all are healthy", () -> lab.nodesWith(IP).equals(NODES));
    String mirrors = "kube-system/starling-api-";
    lab.await(
        "each kubelet shows its static Pod as ready",
        () -> readyPods().lines().filter(line -> line.matches(mirrors + "n. True")).count() == 3);
  }

  @Test
  @Order(3)
  void theIngressAddressFollowsTheControllersHealthPort() {
    String idle = lab.awaitOwnerAmong(INGRESS_IP, NODES);
    String one = without(idle).getFirst();
    String other = without(idle).getLast();

    kubectl.apply(ingressController(one));
    lab.await(one + " serves the ingress IP", () -> ingressPage().equals(one));

    kubectl.apply(ingressController(other));
    kubectl.run("delete", "pod", "ingress-" + one, "--wait=false");
    lab.await(other + " serves the ingress IP", () -> ingressPage().equals(other));
  }

  @Test
  @Order(4)
  void theAddressStaysWhileAllApiServersAreUnhealthy() {
    lab.plane().etcd().freeze();
    try {
      lab.await(
          "only the owner has the address",
          () -> lab.owners(IP).size() == 1 && lab.nodesWith(IP).equals(lab.owners(IP)));
      lab.awaitServed(kubectl, "/livez/ping");
      assertThat(kubectl.attempt(List.of("get", "--raw=/readyz"), "").error())
          .contains("etcd failed");
      assertThat(lab.owners(IP)).hasSize(1);
    } finally {
      lab.plane().etcd().thaw();
    }
    lab.await("all are healthy", () -> lab.nodesWith(IP).equals(NODES));
  }

  @Test
  @Order(5)
  void aKilledApiServerLosesTheAddressAndItsKubeletUsesAnother() {
    String victim = lab.awaitOwnerAmong(IP, NODES);

    lab.apiServer(victim).kill();

    lab.awaitOwnerAmong(IP, without(victim));
    lab.awaitServed(kubectl, "/readyz");
    lab.awaitKubelets(kubectl, NODES);
    assertThat(lab.nodesWith(IP)).isEqualTo(without(victim));
  }

  @Test
  @Order(6)
  void afterAPowerCutTheLastHealthyNodeServesKubectlAndBothKubelets() {
    List<String> healthy = NODES.stream().filter(node -> lab.apiServer(node).isRunning()).toList();
    String victim = lab.awaitOwnerAmong(IP, healthy);

    lab.cut(victim);
    lab.powerOff(victim);

    lab.awaitOwnerAmong(IP, healthy.stream().filter(node -> !node.equals(victim)).toList());
    lab.awaitServed(kubectl, "/readyz");
    lab.awaitKubelets(kubectl, without(victim));
  }

  private boolean seesAll(String node) {
    return lab.status(node).filter(it -> it.isServing() && it.members().size() == 3).isPresent();
  }

  private String readyPods() {
    String each =
        "{.metadata.namespace}/{.metadata.name} {.status.conditions[?(@.type==\"Ready\")].status}";
    String output = "-o=jsonpath={range .items[*]}" + each + "{\"\\n\"}{end}";
    return kubectl.attempt(List.of("get", "pods", "-A", output), "").output();
  }

  private String ingressPage() {
    String get = "timeout 3 busybox wget -q -O - http://" + INGRESS_IP + "/ -Y off || true";
    return Command.run(lab.client().command(List.of("sh", "-c", get)));
  }

  /** A web server that tells its node, with a health port. */
  private static String ingressController(String node) {
    return """
        apiVersion: v1
        kind: Pod
        metadata: {name: ingress-%1$s}
        spec:
          nodeName: %1$s
          hostNetwork: true
          terminationGracePeriodSeconds: 1
          containers:
            - name: web
              image: %2$s
              imagePullPolicy: Never
              command: [/bin/sh, -c]
              args:
                - mkdir /www; cd /www; echo %1$s | tee index.html >healthz;
                  httpd -p 80; exec httpd -f -p 10254
        """
        .formatted(node, ControlNodes.BUSYBOX);
  }
}
