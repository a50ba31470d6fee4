package dev.starling.chaos.kube;

import static dev.starling.chaos.kube.ControlNodes.IP;
import static dev.starling.chaos.kube.ControlNodes.NODES;
import static dev.starling.chaos.kube.ControlNodes.without;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.StatusPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The static Pod beside the DaemonSet, and the time that kubectl loses in a failover. */
@Tag("long")
@Tag("control-plane")
@Tag("alone")
class ApiServerAddressLongIT {
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final List<String> GET_NODES = List.of("get", "nodes");

  private @Nullable ControlNodes started;

  @AfterEach
  void close() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  void theDaemonSetRunsBesideTheStaticPodsAsAnotherCluster()
      throws IOException, InterruptedException {
    ControlNodes lab = coldStart(ControlPlaneSetup.of(KubeNeeds.assumeNodes()).withControllers());
    lab.plane().controllers().forEach(Server::start);
    lab.plane().awaitControllers();
    Kubectl kubectl = lab.plane().kubectl();
    String namespace = "--namespace=starling-system";

    kubectl.run("apply", "-f", Needs.home().resolve("manifests/starling.yaml").toString());
    String key = "--from-literal=secretkey=" + "the-key-of-this-lab-".repeat(3);
    kubectl.run("create", "secret", "generic", "memberlist", namespace, key);
    kubectl.run("rollout", "status", "daemonset/starling-speaker", namespace, "--timeout=170s");

    String node = NODES.getFirst();
    try (StatusPage page = new StatusPage(lab.node(node).setup().namespace(), 200)) {
      lab.await(
          "the DaemonSet has a view of three, and lacks the address",
          () ->
              page.last()
                  .filter(status -> status.members().size() == 3 && !status.ips().containsKey(IP))
                  .isPresent());
    }
    // While six speakers start, one request for the status may time out.
    lab.await(
        "the static Pods have a view of three",
        () -> lab.status(node).filter(status -> status.members().size() == 3).isPresent());
    String victim = lab.awaitOwnerAmong(IP, NODES);
    lab.apiServer(victim).kill();
    lab.awaitOwnerAmong(IP, without(victim));
    lab.awaitServed(kubectl, "/readyz");
  }

  /** Prints the times from the fault to the end of the first kubectl that succeeds. */
  @Test
  void measureFailovers() throws IOException, InterruptedException {
    ControlNodes lab = coldStart(ControlPlaneSetup.of(KubeNeeds.assumeNodes()));
    List<Long> quiet = new ArrayList<>();
    List<Long> killed = new ArrayList<>();
    List<Long> cut = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      String victim = awaitSteadyOwner(lab);
      quiet.add(millisUntilServed(lab, System.nanoTime()));
      killed.add(millisUntilServed(lab, lab.apiServer(victim).kill()));
      lab.awaitOwnerAmong(IP, without(victim));
      lab.apiServer(victim).start();

      victim = awaitSteadyOwner(lab);
      long nanos = lab.cut(victim);
      var served = CompletableFuture.supplyAsync(() -> millisUntilServed(lab, nanos));
      lab.powerOff(victim);
      cut.add(served.join());
      lab.awaitOwnerAmong(IP, without(victim));
      lab.boot(victim);
      lab.apiServer(victim).start();
    }
    System.out.println("figures: kubectl get nodes without a fault, ms: " + quiet);
    System.out.println("figures: killed API server to kubectl's success, ms: " + killed);
    System.out.println("figures: power cut to kubectl's success, ms: " + cut);
  }

  /** Prints the times from a power cut to the end of a watch. The last round has no reset. */
  @Test
  void measureWatches() throws IOException, InterruptedException {
    ControlNodes lab =
        coldStart(ControlPlaneSetup.of(KubeNeeds.assumeNodes()), "--keep-connections");
    List<Long> reset = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      String victim = awaitSteadyOwner(lab);
      reset.add(millisUntilAWatchEnds(lab, victim));
      System.out.println("figures: power cut to the end of a watch with reset, ms: " + reset);
      lab.boot(victim);
      lab.apiServer(victim).start();
    }
    for (String node : NODES) {
      Path file = lab.file(node, "kubernetes/starling/starling.yaml");
      Files.writeString(file, Files.readString(file).replaceAll("(?m)^connections:.*", ""));
    }
    long plain = millisUntilAWatchEnds(lab, awaitSteadyOwner(lab));
    System.out.println("figures: the same without reset, ms: " + plain);
    assertThat(reset).allMatch(millis -> millis < plain / 2);
  }

  private static long millisUntilAWatchEnds(ControlNodes lab, String owner) {
    var ended =
        CompletableFuture.supplyAsync(
            () -> {
              assertThat(
                      lab.plane().kubectl().attempt(List.of("get", "ns", "--watch"), "").output())
                  .contains("kube-system");
              return System.nanoTime();
            });
    // kubectl starts, and the successor learns of the connection within 5 s.
    Patience.pause(8_000);
    assertThat(ended).isNotDone();
    long cutNanos = lab.cut(owner);
    lab.powerOff(owner);
    return Duration.ofNanos(ended.join() - cutNanos).toMillis();
  }

  private ControlNodes coldStart(ControlPlaneSetup setup, String... options)
      throws IOException, InterruptedException {
    ControlNodes lab = ControlNodes.prepare(setup, List.of(options), List.of());
    started = lab;
    lab.plane().etcd().start();
    NODES.forEach(lab::boot);
    NODES.forEach(node -> lab.apiServer(node).start());
    awaitSteadyOwner(lab);
    return lab;
  }

  /** Waits out the failback too, so that the fault hits the owner. */
  private static String awaitSteadyOwner(ControlNodes lab) {
    lab.await(
        "all are healthy members",
        () ->
            lab.nodesWith(IP).equals(NODES)
                && NODES.stream()
                    .allMatch(
                        node ->
                            lab.status(node).filter(it -> it.members().size() == 3).isPresent()));
    String owner = lab.awaitOwnerAmong(IP, List.of(ControlNodes.RANKED.getFirst()));
    lab.awaitServed(lab.plane().kubectl(), "/readyz");
    return owner;
  }

  private static long millisUntilServed(ControlNodes lab, long sinceNanos) {
    Patience.await(
        "kubectl works",
        Duration.ofMinutes(1),
        () -> lab.plane().kubectl().attempt(GET_NODES, "").isSuccess(),
        () -> lab.owners(IP).toString());
    return Duration.ofNanos(System.nanoTime() - sinceNanos).toMillis();
  }
}
