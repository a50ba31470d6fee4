package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.ownership.damping.FailbackDelay;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.DampedCluster.Fault;
import dev.starling.sim.DampedCluster.Order;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code failbackDamping} on hosts and on Kubernetes, with the hash, prefer and the spread. */
class DampingSimTest {
  @ParameterizedTest
  @EnumSource
  void aNodeThatKeepsFailingReturnsAfterAGrowingDelay(Fault fault) {
    simulate(
        run -> {
          run.drawGraces(fault);
          run.startAll(fault);
          for (long delayMillis : List.of(0L, 5_000L, 10_000L)) {
            run.flap(fault);
            run.assertReturnsAfter(delayMillis);
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void aFailureDuringTheDelayStartsItAgain(Fault fault) {
    simulate(
        run -> {
          run.drawGraces(fault);
          damp(run, fault);
          assertThat(run.millisUntilServing(4_500)).isEqualTo(4_500);
          assertThat(run.delays())
              .as("every member shows the delay")
              .hasSizeGreaterThanOrEqualTo(run.size)
              .allMatch(it -> it.node().equals(run.name()) && it.delayMillis() == 5_000);
          run.flap(fault);
          run.assertReturnsAfter(5_000);
        });
  }

  @Test
  void aFailoverToADampedNodeIsNotDelayedAndItKeepsThoseIps() {
    simulate(
        run -> {
          run.cluster.configuration.unique = false;
          damp(run, anyFault(run));
          run.cluster.runMillis(3_000);
          List<Integer> others = others(run);
          others.forEach(run.cluster::kill);
          assertThat(run.millisUntilServing(600)).isLessThan(600);
          run.cluster.runMillis(500);
          run.assertAllServed();

          // The others return, and take only what they would take from an undamped node.
          others.forEach(run::start);
          for (int millis = 0; millis < 3_000; millis += 10) {
            run.cluster.runMillis(10);
            assertThat(run.serves()).isTrue();
          }
        });
  }

  @Test
  void aDampedNodeThatServedAndFailsAgainWaitsLonger() {
    simulate(
        run -> {
          Fault fault = anyFault(run);
          if (fault == Fault.CHECK && run.order == DampedCluster.Order.SPREAD) {
            // Checks count by service, and the spread may return a service that failed only once.
            run.order = DampedCluster.Order.HASH;
          }
          damp(run, fault);
          run.cluster.runMillis(3_000);
          others(run).forEach(index -> run.cluster.drain(index, true));
          run.cluster.runMillis(200);
          assertThat(run.serves()).isTrue();
          others(run).forEach(index -> run.cluster.drain(index, false));
          run.cluster.runMillis(200);
          // The even spread may take all its IPs at the undrain. A failure then moves nothing.
          boolean counts = run.order != DampedCluster.Order.SPREAD || run.serves();
          run.flap(fault);
          run.assertReturnsAfter(counts ? 10_000 : 0);
        });
  }

  @Test
  void aLooseCableNeverDampsAnotherNode() {
    simulate(
        run -> {
          run.startAll(Fault.CARRIER);
          boolean carrier = run.random.nextBoolean();
          for (int round = 0; round < 8; round++) {
            run.cluster.faults.cut(run.victim);
            run.cluster.link(run.node(), carrier);
            run.cluster.runMillis(run.random.nextLong(50, 1_500));
            run.cluster.faults.heal();
            run.cluster.link(run.node(), true);
            run.cluster.runMillis(run.random.nextLong(50, 4_000));
            assertThat(run.delays()).allMatch(delay -> delay.node().equals(run.name()));
          }
          run.cluster.runMillis(4_000);
          run.assertAllServed();
        });
  }

  @Test
  void peersWithoutTheSettingHonourADelay() {
    simulate(
        run -> {
          Fault fault = run.random.nextBoolean() ? Fault.CHECK : Fault.SERVICE_LINK;
          run.startAll(fault);
          others(run).forEach(index -> run.configure(index, false));
          for (long delayMillis : List.of(0L, 5_000L)) {
            run.flap(fault);
            run.assertReturnsAfter(delayMillis);
          }
        });
  }

  @Test
  void anOutageOfAllNodesCountsForNone() {
    simulate(
        run -> {
          run.startAll(Fault.CARRIER);
          List<List<String>> owners = owners(run);
          boolean carrier = run.random.nextBoolean();
          for (int round = 0; round < 3; round++) {
            run.cluster.nodes.forEach(node -> run.cluster.faults.cut(node.index));
            run.cluster.nodes.forEach(node -> run.cluster.link(node, carrier));
            run.cluster.runMillis(run.random.nextLong(300, 3_000));
            run.cluster.faults.heal();
            run.cluster.nodes.forEach(node -> run.cluster.link(node, true));
            for (int millis = 0; millis < 6_000; millis += 100) {
              run.cluster.runMillis(100);
              assertThat(run.delays()).isEmpty();
            }
            assertThat(owners(run)).isEqualTo(owners);
          }
        });
  }

  @Test
  void drainsAndPlannedRestartsAreNoFailures() {
    simulate(
        run -> {
          run.cluster.graceNanos = run.random.nextBoolean() ? 1_000_000_000L : 0;
          run.startAll(Fault.CRASH);
          for (int round = 0; round < 3; round++) {
            boolean drain = run.random.nextBoolean();
            if (drain) {
              run.cluster.drain(run.victim, true);
            } else if (run.cluster.graceNanos > 0) {
              run.cluster.step(run.node(), new Event.RestartRequested());
            } else {
              run.cluster.terminate(run.victim);
            }
            run.cluster.runMillis(3_000);
            assertThat(run.serves()).isFalse();
            if (drain) {
              run.cluster.drain(run.victim, false);
            } else {
              run.start(run.victim);
            }
            run.assertReturnsAfter(0);
          }
        });
  }

  @Test
  void aDrainOrTheSettingEndsTheDelayAndResetsTheCount() {
    simulate(
        run -> {
          run.order = run.random.nextBoolean() ? Order.HASH : Order.PREFER;
          Fault fault = anyFault(run);
          damp(run, fault);
          run.cluster.runMillis(3_500);
          if (run.random.nextBoolean()) {
            run.cluster.drain(run.victim, true);
            run.cluster.runMillis(100);
            run.cluster.drain(run.victim, false);
          } else {
            run.configure(run.victim, false);
            run.configure(run.victim, true);
          }
          assertThat(run.millisUntilServing(100)).isLessThan(100);
          run.assertReturnsAfter(0);
          run.flap(fault);
          run.assertReturnsAfter(0);
        });
  }

  @Test
  void aFlappingApplicationDelaysOnlyItsOwnService() {
    simulate(
        run -> {
          run.order = Order.PREFER;
          run.startAll(Fault.CHECK);
          for (int round = 0; round < 2; round++) {
            for (ServiceHealth health : List.of(ServiceHealth.DEMOTED, ServiceHealth.HEALTHY)) {
              run.cluster.step(
                  run.node(),
                  new Event.HealthChanged("web", health, ServiceHealth.FULL_WEIGHT, 0, 0));
              run.cluster.runMillis(1_000);
            }
          }
          assertThat(run.delays()).extracting(FailbackDelay::service).containsOnly("web");
          assertThat(run.node().published()).containsExactly(run.cluster.uniqueIp);
        });
  }

  private static void simulate(Consumer<DampedCluster> history) {
    int count = Seeds.share(250);
    assertThat(Histories.firstFailure(count, seed -> DampedCluster.run(seed, history))).isEmpty();
  }

  /** Ends with the repair of the victim's second failure. */
  private static void damp(DampedCluster run, Fault fault) {
    run.startAll(fault);
    run.flap(fault);
    run.assertReturnsAfter(0);
    run.flap(fault);
  }

  private static Fault anyFault(DampedCluster run) {
    return List.of(Fault.values()).get(run.random.nextInt(Fault.values().length));
  }

  private static List<Integer> others(DampedCluster run) {
    return IntStream.range(0, run.size).filter(index -> index != run.victim).boxed().toList();
  }

  private static List<List<String>> owners(DampedCluster run) {
    List<ServiceIp> ips = run.cluster.ips;
    return ips.stream().map(run::answering).toList();
  }
}
