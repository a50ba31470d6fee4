package dev.starling.kube.deadnode.marks.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import dev.starling.kube.deadnode.marks.rules.SimNode.Fault;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random histories. {@code -Dseeds=N} runs more, and {@code -Dseed=N} one. */
class MarkerSimTest {
  private static final int SEEDS = Seeds.of(150).length;
  private static final int SEARCH_MAX = 300;

  @Test
  void noMarkBreaksAGuard() {

    int marks = 0;
    for (long seed : Seeds.first(SEEDS).toArray()) {
      Simulation history = history(seed, EnumSet.allOf(Guard.class));
      assertThat(history.violations).as("seed %s", seed).isEmpty();
      marks += history.sent.size();
    }
    assertThat(marks).isGreaterThanOrEqualTo(SEEDS / 3);
  }

  @Test
  void aNewLeaderDoesNotTakeAnOldAnswerForARecentOne() {
    assertThat(history(359_914_587, EnumSet.allOf(Guard.class)).violations).isEmpty();
  }

  @ParameterizedTest
  // These two only say why a host that answers has no speaker.
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"SPEAKER_LEFT", "PORT_CLOSED"})
  @Tag("exhaustive")
  void theSimulationFailsWithoutAnyOneGuard(Guard removed) {
    Set<Guard> rest = EnumSet.complementOf(EnumSet.of(removed));

    assertThat(
            LongStream.range(0, SEARCH_MAX)
                .anyMatch(seed -> !history(seed, rest).violations.isEmpty()))
        .isTrue();
  }

  /**
   * A paused port also stands for a firewall reload that drops the TCP probes of a routed cluster.
   * Where ARP passes, a reload is {@link Fault#FROZEN}. Short timers evict after 50 ms.
   */
  @Test
  void aPauseOfUpToASecondMarksNoPod() {
    for (long seed : Seeds.first(SEEDS).toArray()) {
      var random = new SplittableRandom(~seed);
      var simulation = new Simulation(seed, random.nextInt(3, 8), EnumSet.allOf(Guard.class));
      simulation.start();
      for (int step = 0; step < 5; step++) {
        long pause = random.nextBoolean() ? 1_000 : random.nextInt(300, 1_000);
        SimNode one = simulation.nodes.get(random.nextInt(simulation.nodes.size()));
        for (SimNode node : random.nextInt(3) == 0 ? simulation.nodes : List.of(one)) {
          simulation.pausePort(node, random.nextInt(50, 250), pause);
        }
        simulation.run(random.nextInt(2_500, 8_000));
      }
      assertThat(simulation.sent).as("seed %s", seed).isEmpty();
    }
  }

  private static Simulation history(long seed, Set<Guard> guards) {
    var random = new SplittableRandom(~seed);
    var simulation = new Simulation(seed, random.nextInt(2, 8), guards);
    for (SimNode node : simulation.nodes) {
      node.firewalled = random.nextInt(10) == 0;
      node.old = random.nextInt(10) == 0;
    }
    simulation.start();
    for (int step = 0; step < 25; step++) {
      disturb(simulation, random);
      simulation.run(random.nextInt(3) == 0 ? random.nextInt(600) : random.nextInt(25_000));
    }
    return simulation;
  }

  private static void disturb(Simulation simulation, SplittableRandom random) {
    SimNode node = simulation.nodes.get(random.nextInt(simulation.nodes.size()));
    long duration = random.nextInt(4) == 0 ? random.nextInt(1_000) : random.nextInt(90_000);
    switch (random.nextInt(12)) {
      case 0 -> {
        simulation.apiUp = false;
        simulation.after(duration, () -> simulation.apiUp = true);
      }
      case 1, 2 -> {
        int lost = random.nextInt(3);
        node.authority = new Authority(lost != 0, lost != 1, lost != 2);
        simulation.after(
            duration,
            () ->
                node.authority =
                    new Authority(/* leader= */ true, /* majority= */ true, /* permit= */ true));
      }
      case 3 -> {
        node.blind = true;
        simulation.after(duration, () -> node.blind = false);
      }
      case 4 -> {
        simulation.controllerSyncs = false;
        simulation.after(15_000, () -> simulation.controllerSyncs = true);
      }
      default -> {
        if (node.fault == Fault.STOPPED || node.fault == Fault.FROZEN) {
          node.fault = Fault.STOPPED_THEN_POWER_OFF;
        } else if (node.fault == Fault.NONE) {
          List<Fault> faults =
              new ArrayList<>(EnumSet.complementOf(EnumSet.of(Fault.NONE, Fault.PORT_PAUSED)));
          faults.addAll(List.of(Fault.POWER_OFF, Fault.POWER_OFF, Fault.CUT));
          simulation.fail(node, faults.get(random.nextInt(faults.size())));
          simulation.after(duration, () -> simulation.recover(node));
        }
      }
    }
  }
}
