package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.RoundResult.Forwarding;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Traffic goes only to nodes that serve, and only a difference between nodes moves it. */
class ServiceProbeSimTest {
  private static final int DIVISOR = 500;
  private static final List<ServiceIp> MANY =
      IntStream.range(1, 1_000).mapToObj(it -> ServiceIp.of("2001:db8:1::" + it)).toList();

  /** The node n1 is preferred, and takes its IPs back at once. */
  static void simulate(Consumer<PlacedCluster> history) {
    simulate(seed -> seed % 2 == 0, history);
  }

  static void simulate(LongPredicate hosts, Consumer<PlacedCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(DIVISOR),
                seed ->
                    PlacedCluster.run(
                        seed,
                        2,
                        3,
                        placed -> {
                          placed.cluster.fromFiles = hosts.test(seed);
                          placed.together &= placed.cluster.fromFiles;
                          placed.failback = Duration.ZERO;
                          Collections.fill(placed.prefer, List.of("n1", "n2"));
                          placed.cluster.timeline.eventsMax = 4_000_000;
                          placed.cluster.configuration.probes =
                              SimProbes.planOf(placed.cluster.ips.subList(0, 3));
                          placed.startAll();
                          history.accept(placed);
                        })))
        .isEmpty();
  }

  /** Returns the nodes that answer for the first IP at any time. */
  static Set<String> watch(PlacedCluster placed, int millis) {
    Set<String> seen = new HashSet<>();
    for (int passed = 0; passed < millis; passed += 10) {
      placed.cluster.runMillis(10);
      seen.addAll(placed.answering(placed.cluster.ips.getFirst()));
    }
    return seen;
  }

  static void expectOwnerAfter(PlacedCluster placed, int millis, String owner) {
    placed.cluster.runMillis(millis);
    assertThat(watch(placed, 10)).containsExactly(owner);
  }

  /** Hosts are probed less often than Kubernetes nodes. */
  private static int onHosts(Cluster cluster, int millis, int otherwise) {
    return cluster.fromFiles ? millis : otherwise;
  }

  static List<String> causes(Cluster cluster, int index) {
    return cluster.nodes.get(index).speaker.diagnosis().problems().stream()
        .map(Problem::cause)
        .toList();
  }

  @Test
  void anOwnerThatStopsPassingLosesItsIpsUntilItPassesAgain() {
    simulate(
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.probes.answers.put(0, 0.0);
          expectOwnerAfter(placed, onHosts(cluster, 66_000, 9_000), "n2");
          assertThat(causes(cluster, 0)).containsOnly("service_probe_failed");
          var status =
              cluster.nodes.get(1).speaker.status(Long.MAX_VALUE, cluster.nowNanos()).get();
          assertThat(status.ips().getFirst().excluded()).containsEntry("n1", "PROBE_FAILED");
          cluster.probes.answers.clear();
          expectOwnerAfter(placed, onHosts(placed.cluster, 45_000, 4_000), "n1");
          assertThat(causes(cluster, 0)).isEmpty();
        });
  }

  @Test
  void aNodeThatBootsWithoutItsPodNetworkTakesNothingBack() {
    simulate(
        placed -> {
          placed.cluster.kill(0);
          expectOwnerAfter(placed, 1_000, "n2");
          placed.cluster.probes.answers.put(0, placed.cluster.fromFiles ? 0 : 0.33);
          placed.start(0);
          assertThat(watch(placed, 15_000)).containsExactly("n2");
          placed.cluster.probes.answers.clear();
          expectOwnerAfter(placed, onHosts(placed.cluster, 45_000, 4_000), "n1");
        });
  }

  @Test
  void aNodeThatBreaksJustBeforeItsUndrainTakesNothingBack() {
    simulate(
        placed -> {
          placed.cluster.drain(0, true);
          expectOwnerAfter(placed, 2_000, "n2");
          placed.cluster.probes.answers.put(0, 0.0);
          placed.cluster.drain(0, false);
          assertThat(watch(placed, 8_000)).containsExactly("n2");
        });
  }

  @Test
  void aFailoverWaitsForNoProbe() {
    simulate(
        placed -> {
          placed.cluster.kill(0);
          placed.cluster.probes.answers.put(0, 0.0);
          placed.cluster.runMillis(1_000);
          placed.start(0);
          placed.cluster.runMillis(placed.random.nextInt(2_000, 7_000));
          placed.cluster.kill(1);
          expectOwnerAfter(placed, 400, placed.size == 2 ? "n1" : "n3");
        });
  }

  @Test
  void aFaultOfAllNodesABrokenPodAShortFaultOrABusyServerMovesNothing() {
    simulate(
        placed -> {
          SimProbes probes = placed.cluster.probes;
          probes.answers.put(0, 0.0);
          assertThat(watch(placed, 2_900)).containsExactly("n1");
          for (double part : List.of(0.0, 0.5, 0.8)) {
            placed.cluster.nodes.forEach(node -> probes.answers.put(node.index, part));
            placed.cluster.nodes.forEach(node -> probes.unhealthyProxies.add(node.index));
            assertThat(watch(placed, 12_000)).containsExactly("n1");
          }
          probes.answers.clear();
          probes.listening.put(0, Observation.Listening.BUSY);
          assertThat(watch(placed, 28_000)).containsExactly("n1");
        });
  }

  private static void simulateHosts(Consumer<PlacedCluster> history) {
    simulate(_ -> true, history);
  }

  @Test
  void aHostThatRefusesOnlyItsPeerKeepsItsIpsUntilClientsFail() {
    simulateHosts(
        placed -> {
          placed.cluster.probes.answers.put(0, 0.0);
          for (var clients : List.of(Observation.Clients.NONE, Observation.Clients.ACCEPTED)) {
            placed.cluster.probes.clients = clients;
            assertThat(watch(placed, 70_000)).containsExactly("n1");
            assertThat(causes(placed.cluster, 0)).isEmpty();
          }
          placed.cluster.probes.clients = null;
          expectOwnerAfter(placed, 64_000, "n2");
        });
  }

  @Test
  void aPortThatFailsOnAllHostsIsAProblem() {
    simulateHosts(
        placed -> {
          Cluster cluster = placed.cluster;
          cluster.nodes.forEach(node -> cluster.probes.answers.put(node.index, 0.0));
          assertThat(watch(placed, 70_000)).containsExactly("n1");
          assertThat(causes(cluster, 0)).containsOnly("service_unreachable");
          cluster.probes.answers.clear();
          expectOwnerAfter(placed, 2_000, "n1");
          assertThat(causes(cluster, 0)).isEmpty();
        });
  }

  @Test
  void aHostStaysBelowTheLimitOfUfwFromItsStartOn() {
    simulateHosts(
        placed -> {
          placed.cluster.runMillis(60_000);
          for (List<Long> times : placed.cluster.probes.synNanos.values()) {
            // The two IP families have a limit each.
            assertThat(times).hasSizeBetween(3, 2 * 5);
          }
        });
  }

  @Test
  void anUnhealthyKubeProxyCounts() {
    simulate(
        placed -> {
          placed.cluster.probes.unhealthyProxies.add(0);
          expectOwnerAfter(placed, 16_000, placed.cluster.fromFiles ? "n1" : "n2");
          placed.cluster.probes.unhealthyProxies.clear();
          expectOwnerAfter(placed, 3_000, "n1");
        });
  }

  @Test
  void aNewIpOfKubernetesWaitsForItsRuleUntilADeadline() {
    simulate(
        placed -> {
          Cluster cluster = placed.cluster;
          for (boolean ruleComes : cluster.fromFiles ? List.<Boolean>of() : List.of(true, false)) {
            omitFirstIp(placed, 1);
            cluster.runMillis(1_000);
            cluster.nodes.forEach(node -> cluster.probes.answers.put(node.index, 0.0));
            omitFirstIp(placed, 0);
            assertThat(watch(placed, 1_000)).isEmpty();
            cluster.probes.answers.keySet().removeIf(_ -> ruleComes);
            expectOwnerAfter(placed, ruleComes ? 100 : 1_050, "n1");
          }
        });
  }

  private static void omitFirstIp(PlacedCluster placed, int count) {
    Cluster cluster = placed.cluster;
    cluster.configuration.probes = SimProbes.planOf(cluster.ips.subList(count, 3));
    for (int index = 0; index < placed.size; index++) {
      cluster.configuration.omit(index, Set.copyOf(cluster.ips.subList(0, count)));
      placed.reload(index);
    }
  }

  @Test
  void theRateAtRestDoesNotGrowWithTheIps() {
    simulate(
        placed -> {
          placed.cluster.configuration.probes = SimProbes.planOf(MANY);
          IntStream.range(0, placed.size).forEach(placed::reload);
          placed.cluster.runMillis(3_000);
          placed.cluster.probes.syns = 0;
          placed.cluster.runMillis(20_000);
          assertThat(placed.cluster.probes.syns)
              .isEqualTo((placed.cluster.fromFiles ? 1L : 32L) * placed.size);
        });
  }

  @Test
  void aNodeThatFailsASampleOfManyPortsLosesAllAndItsVerdictExpiresOnceItIsAlone() {
    simulate(
        _ -> false,
        placed -> {
          Cluster cluster = placed.cluster;
          List<ServiceIp> many = new ArrayList<>(MANY);
          many.addAll(cluster.ips.subList(0, 3));
          cluster.configuration.probes = SimProbes.planOf(many);
          IntStream.range(0, placed.size).forEach(placed::reload);
          cluster.probes.answers.put(0, 0.0);
          expectOwnerAfter(placed, 15_000, "n2");
          IntStream.range(1, placed.size).forEach(cluster::kill);
          expectOwnerAfter(placed, 71_000, "n1");
          assertThat(causes(cluster, 0)).isEmpty();
        });
  }

  private static void balanced(Consumer<BalancedCluster> history) {
    BalancedCluster.simulate(
        DIVISOR,
        3,
        3,
        run -> {
          run.placed.failback = Duration.ZERO;
          Collections.fill(run.placed.prefer, List.of("n1", "n2"));
          run.cluster.configuration.probes = SimProbes.planOf(run.ips);
          history.accept(run);
        });
  }

  @Test
  void aNodeThatFailsGetsNoShareEvenForAMoment() {
    balanced(
        run -> {
          run.cluster.probes.answers.put(2, 0.0);
          run.startAll();
          assertThat(run.cluster.story()).doesNotContainPattern("n1 divides among .*n3");
          assertThat(run.status().leftOut()).isEqualTo(Map.of("n3", LeftOut.PROBE_FAILED));
          run.cluster.probes.answers.clear();
          run.talk(onHosts(run.cluster, 30_000, 5_000));
          run.expectServers(List.of(0, 1, 2));
        });
  }

  @ParameterizedTest
  @CsvSource({"0, 35", "15, 25", "30, 25", "45, 25"})
  void aClosedPortIsFoundSoonAlthoughItsServersStartedLateAndAnotherHasNone(
      int openSeconds, int foundSeconds) {
    balanced(
        run -> {
          Cluster cluster = run.cluster;
          Map<ServicePort, ServiceProbePlan.Target> targets = new LinkedHashMap<>();
          for (int port : List.of(80, 443)) {
            for (ServiceIp ip : run.ips) {
              targets.put(
                  new ServicePort(ip, port),
                  new ServiceProbePlan.Target(
                      "web", null, false, /* guessed= */ false, ServiceProbePlan.Pods.NONE));
            }
          }
          cluster.configuration.probes = new ServiceProbePlan(true, targets, Map.of());
          cluster.probes.unusedPorts.addAll(List.of(80, 443));
          run.start(0);
          run.start(1);
          cluster.runMillis(3_000);
          // A joiner is probed before it is a candidate, and again before it gets a share.
          run.start(2);
          cluster.runMillis(12_000);
          cluster.probes.unusedPorts.remove(443);
          cluster.runMillis(openSeconds * 1_000L);
          cluster.probes.answers.put(2, 0.0);
          cluster.runMillis(foundSeconds * 1_000L);
          assertThat(run.status().leftOut()).isEqualTo(Map.of("n3", LeftOut.PROBE_FAILED));
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_SYN", "NONE"})
  void anOwnerWhoseRulesMissTheFlowsNeverDividesThem(Forwarding found) {
    balanced(
        run -> {
          run.cluster.probes.forwarding = found;
          run.startAll();
          assertThat(run.cluster.story()).doesNotContain("divides among [[");
          assertThat(run.status().alone())
              .isEqualTo(found == Forwarding.NONE ? Alone.CANNOT_FORWARD : Alone.FLOWS_TAKEN);
          run.cluster.probes.forwarding = Forwarding.ALL;
          run.talk(25_000);
          run.expectServers(List.of(0, 1, 2));
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL", "NONE"})
  void aCordonMovesAnIpOnlyIfItsConnectionsSurvive(Forwarding found) {
    balanced(
        run -> {
          Cluster cluster = run.cluster;
          cluster.fromFiles = false;
          cluster.probes.forwarding = found;
          run.placed.together = false;
          run.startAll();
          PlacementRules plain = cluster.configuration.placement.apply(cluster.nodes.getFirst());
          var cordon =
              cluster.ips.stream()
                  .collect(Collectors.toMap(ip -> ip, _ -> ClusterDemotion.CORDONED));
          cluster.configuration.placement =
              _ ->
                  new PlacementRules(
                      plain.defaults(),
                      plain.services(),
                      cordon,
                      /* cordonIfFree= */ true,
                      /* networkUnavailable= */ false);
          run.placed.reload(0);
          run.talk(2_000);
          assertThat(run.owner(run.ips.getFirst())).isEqualTo(found == Forwarding.ALL ? 1 : 0);
        });
  }

  @Test
  void aHostInACrashLoopWaitsForItsShare() {
    balanced(
        run -> {
          Cluster cluster = run.cluster;
          cluster.graceNanos = 0;
          run.startAll();
          for (int crashes = 1; crashes <= 2; crashes++) {
            run.expectServers(List.of(0, 1, 2));
            cluster.nodes.forEach(node -> cluster.step(node, new Event.DampingConfigured(true)));
            cluster.kill(2);
            cluster.runMillis(4_000);
            run.start(2);
            cluster.step(cluster.nodes.get(2), new Event.DampingConfigured(true));
            cluster.runMillis(4_000);
          }
          run.expectServers(List.of(0, 1));
          assertThat(run.status().leftOut()).isEqualTo(Map.of("n3", LeftOut.DAMPED));
          cluster.runMillis(5_000);
          run.expectServers(List.of(0, 1, 2));
        });
  }

  @Test
  void aHintedNodeLeavesItsShareToTheOthers() {
    balanced(
        run -> {
          run.cluster.fromFiles = false;
          run.placed.together = false;
          run.startAll();
          PodNetworkSimTest.hint(run.placed, 2, true);
          run.talk(2_000);
          run.expectServers(List.of(0, 1));
          PodNetworkSimTest.hint(run.placed, 2, false);
          run.talk(3_000);
          run.expectServers(List.of(0, 1, 2));
        });
  }
}
