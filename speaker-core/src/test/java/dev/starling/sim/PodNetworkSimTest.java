package dev.starling.sim;

import static dev.starling.sim.ServiceProbeSimTest.causes;
import static dev.starling.sim.ServiceProbeSimTest.expectOwnerAfter;
import static dev.starling.sim.ServiceProbeSimTest.simulate;
import static dev.starling.sim.ServiceProbeSimTest.watch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.health.serviceprobe.ServiceProbePlan.Pods;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Kubernetes nodes whose Pod network is late, broken, filtered or said to be unavailable. */
class PodNetworkSimTest {
  private static final Pods ELSEWHERE = new Pods(false, true, null);

  /** What can show that the Pod network works for the first IP. */
  enum Evidence {
    ANOTHER_SERVICE,
    /** The Service has source ranges or affinity, and admits the peers. */
    ITS_OWN_PORT,
    REFUSED_PORT,
    /** The other Service has its Pods on the probed node. */
    LOCAL_PODS,
    /** The other Service has its endpoints outside the Pod network. */
    HOST_ENDPOINTS,
    NO_TCP_PORT
  }

  /** Plans a first IP without probes of its own, whose Pods are {@code pods}. */
  private static void planUnprobed(PlacedCluster placed, Evidence evidence, Pods pods, Pods other) {
    ServiceIp first = placed.cluster.ips.getFirst();
    ServiceIp second = placed.cluster.uniqueIp;
    Pods probed =
        switch (evidence) {
          case LOCAL_PODS -> Pods.LOCAL;
          case HOST_ENDPOINTS -> Pods.ON_HOSTS;
          default -> other;
        };
    Map<ServicePort, ServiceProbePlan.Target> targets =
        switch (evidence) {
          case ANOTHER_SERVICE, LOCAL_PODS, HOST_ENDPOINTS ->
              Map.of(new ServicePort(second, 80), target(probed));
          case ITS_OWN_PORT, REFUSED_PORT ->
              Map.of(
                  new ServicePort(first, 80),
                  new ServiceProbePlan.Target("web", Set.of(), false, false, pods));
          case NO_TCP_PORT -> Map.of();
        };
    if (evidence == Evidence.REFUSED_PORT) {
      placed.cluster.probes.closedToPeers.add(first);
    }
    plan(placed, new ServiceProbePlan(true, targets, Map.of(first, pods, second, probed)));
  }

  private static ServiceProbePlan.Target target(Pods pods) {
    return new ServiceProbePlan.Target("web", null, false, false, pods);
  }

  private static void plan(PlacedCluster placed, ServiceProbePlan plan) {
    placed.cluster.configuration.probes = plan;
    IntStream.range(0, placed.size).forEach(placed::reload);
  }

  private static void simulateUnprobed(Evidence evidence, Consumer<PlacedCluster> history) {
    simulate(
        _ -> false,
        placed -> {
          planUnprobed(placed, evidence, ELSEWHERE, ELSEWHERE);
          history.accept(placed);
        });
  }

  /** Lets n1 fail and boot, with a Pod network that passes this part of the requests. */
  private static void boot(PlacedCluster placed, double part) {
    placed.cluster.kill(0);
    expectOwnerAfter(placed, 1_000, "n2");
    placed.cluster.probes.answers.put(0, part);
    placed.start(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"ANOTHER_SERVICE", "ITS_OWN_PORT"})
  void anUnprobedServiceReturnsOnceThePodNetworkHasShownThatItWorks(Evidence evidence) {
    simulateUnprobed(
        evidence,
        placed -> {
          boot(placed, 0);
          assertThat(watch(placed, 80_000)).containsExactly("n2");
          assertThat(causes(placed.cluster, 0)).containsOnly("service_probe_failed");
          placed.cluster.probes.answers.clear();
          expectOwnerAfter(placed, 4_000, "n1");
          assertThat(causes(placed.cluster, 0)).isEmpty();
          boot(placed, 1);
          expectOwnerAfter(placed, 3_500, "n1");
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSED_PORT", "LOCAL_PODS", "HOST_ENDPOINTS", "NO_TCP_PORT"})
  void aBootedNodeThatNothingCanTestWaitsForAMinute(Evidence evidence) {
    simulateUnprobed(
        evidence,
        placed -> {
          boot(placed, 1);
          assertThat(watch(placed, 60_000)).containsExactly("n2");
          assertThat(causes(placed.cluster, 0)).isEmpty();
          assertThat(placed.cluster.nodes.getFirst().speaker.diagnosis().probes().notes())
              .anyMatch(it -> it.contains("Pod network"));
          expectOwnerAfter(placed, 5_000, "n1");
        });
  }

  @Test
  void aNodeThatWaitsForItsPodNetworkTakesAFailoverAndKeepsTheIp() {
    simulateUnprobed(
        Evidence.NO_TCP_PORT,
        placed -> {
          boot(placed, 1);
          placed.cluster.runMillis(placed.random.nextInt(3_000, 7_000));
          if (placed.size == 3) {
            placed.cluster.terminate(2);
            placed.cluster.runMillis(2_000);
          }
          placed.cluster.kill(1);
          expectOwnerAfter(placed, 400, "n1");
          placed.start(1);
          assertThat(watch(placed, 70_000)).containsExactly("n1");
        });
  }

  @Test
  void neitherAStartOfAllNodesNorARestartOfASpeakerWaitsForThePodNetwork() {
    simulateUnprobed(
        Evidence.NO_TCP_PORT,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.graceNanos = Duration.ofSeconds(30).toNanos();
          IntStream.range(0, placed.size).forEach(cluster::kill);
          placed.startAll();
          expectOwnerAfter(placed, 0, "n1");
          cluster.step(cluster.nodes.getFirst(), new Event.RestartRequested());
          cluster.runMillis(1_000);
          placed.start(0);
          expectOwnerAfter(placed, 4_000, "n1");
          for (SimNode node : cluster.nodes) {
            assertThat(node.speaker.diagnosis().probes().notes()).isEmpty();
          }
        });
  }

  @ParameterizedTest
  @CsvSource({", n2", "n8, n2", "n9, n1"})
  void anUnprobedServiceLeavesANodeThatMissesTheNodesOfItsPods(String missed, String owner) {
    simulate(
        _ -> false,
        placed -> {
          planUnprobed(
              placed,
              Evidence.ANOTHER_SERVICE,
              new Pods(false, true, "n8"),
              new Pods(false, true, missed));
          placed.cluster.probes.answers.put(0, 0.0);
          expectOwnerAfter(placed, 26_000, owner);
          placed.cluster.probes.answers.clear();
          expectOwnerAfter(placed, 4_000, "n1");
        });
  }

  private static void simulatePods(Pods pods, Consumer<PlacedCluster> history) {
    simulate(
        _ -> false,
        placed -> {
          ServiceIp ip = placed.cluster.ips.getFirst();
          plan(
              placed,
              new ServiceProbePlan(
                  true, Map.of(new ServicePort(ip, 80), target(pods)), Map.of(ip, pods)));
          placed.cluster.probes.clients = Observation.Clients.NONE;
          history.accept(placed);
        });
  }

  @Test
  void aPolicyThatRefusesOnlyTheProbesMovesNothingUntilClientsFail() {
    simulatePods(
        Pods.LOCAL,
        placed -> {
          SimProbes probes = placed.cluster.probes;
          probes.policies.add(0);
          assertThat(watch(placed, 50_000)).containsExactly("n1");
          assertThat(causes(placed.cluster, 0)).isEmpty();
          boot(placed, 1);
          expectOwnerAfter(placed, 4_000, "n1");
          probes.clients = Observation.Clients.UNANSWERED;
          expectOwnerAfter(placed, 9_000, "n2");
        });
  }

  @ParameterizedTest
  @CsvSource({"false, false, 0", "true, false, 0.33", "true, true, 0"})
  void aPodNetworkThatBreaksMovesTheIpWithoutAClient(
      boolean hasOtherPods, boolean onlyForwarding, double part) {
    simulatePods(
        new Pods(true, hasOtherPods, null),
        placed -> {
          placed.cluster.probes.answers.put(0, part);
          if (onlyForwarding) {
            placed.cluster.probes.onlyForwardingFails.add(0);
          }
          expectOwnerAfter(placed, 60_000, "n2");
        });
  }

  /** Sets or clears the condition NetworkUnavailable of one node. */
  static void hint(PlacedCluster placed, int index, boolean set) {
    var before = placed.cluster.configuration.placement;
    placed.cluster.configuration.placement =
        node -> {
          PlacementRules plain = before.apply(node);
          return node.index == index
              ? new PlacementRules(
                  plain.defaults(), plain.services(), Map.of(), /* cordonIfFree= */ false, set)
              : plain;
        };
    placed.reload(index);
  }

  @Test
  void anUpgradeOfTheNetworkPluginMovesNoIpFromNodesThatPass() {
    simulate(
        _ -> false,
        placed -> {
          // A new Service has not been probed yet.
          placed.cluster.configuration.probes = ServiceProbePlan.NONE;
          placed.reload(0);
          placed.cluster.runMillis(100);
          placed.cluster.configuration.probes = SimProbes.planOf(placed.cluster.ips.subList(0, 3));
          for (int index = 0; index < placed.size; index++) {
            hint(placed, index, true);
            assertThat(watch(placed, 7_000)).containsExactly("n1");
            hint(placed, index, false);
            assertThat(watch(placed, 500)).containsExactly("n1");
          }
        });
  }

  @Test
  void aHintedNodeKeepsItsIpsOnlyWhileItPassesAndIsTheLastResort() {
    simulate(
        _ -> false,
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.runMillis(6_000);
          cluster.probes.answers.put(0, 0.0);
          hint(placed, 0, true);
          expectOwnerAfter(placed, 5_500, "n2");

          cluster.probes.answers.clear();
          assertThat(watch(placed, 8_000)).containsExactly("n2");
          var status =
              cluster.nodes.get(1).speaker.status(Long.MAX_VALUE, cluster.nowNanos()).get();
          assertThat(status.ips().getFirst().excluded()).containsEntry("n1", "NETWORK_UNAVAILABLE");

          IntStream.range(1, placed.size).forEach(index -> cluster.drain(index, true));
          expectOwnerAfter(placed, 1_500, "n1");
        });
  }

  @Test
  void withoutProbesAHintMovesTheIpsUntilItEnds() {
    simulate(
        _ -> false,
        placed -> {
          placed.cluster.configuration.probes = ServiceProbePlan.NONE;
          hint(placed, 0, true);
          expectOwnerAfter(placed, 500, "n2");
          hint(placed, 0, false);
          expectOwnerAfter(placed, 500, "n1");
        });
  }
}
