package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the time of each kind of failover, in virtual time and with the default settings. The tests
 * on real processes rely on it, and assert only the order and the cause.
 */
class FailoverTimesSimTest {
  private static final int SEEDS = 4;
  private static final long LIMIT_MILLIS = 10_000;

  enum Fault {
    POWER,
    POWER_OF_TWO,
    CABLE,
    MUTE,
    DEAF,
    PARTITION,
    SERVICE_LINK,
    CRASH,
    FREEZE,
    DRAIN,
    DRAIN_BESIDE_A_STALL,
    STOP
  }

  @ParameterizedTest(name = "{0} among {1} nodes: {2} to {3} ms")
  @CsvSource({
    "POWER, 2, 180, 235",
    "POWER, 3, 150, 205",
    "POWER, 5, 150, 205",
    "POWER_OF_TWO, 3, 380, 440",
    "POWER_OF_TWO, 5, 150, 205",
    "CABLE, 2, 180, 235",
    "CABLE, 5, 150, 205",
    "MUTE, 5, 150, 205",
    "DEAF, 5, 150, 255",
    "PARTITION, 5, 150, 205",
    "SERVICE_LINK, 3, 1, 3",
    "CRASH, 5, 1, 45",
    "FREEZE, 2, 2980, 3035",
    "FREEZE, 5, 2950, 3005",
    "DRAIN, 5, 1, 3",
    "DRAIN_BESIDE_A_STALL, 5, 1, 3",
    "STOP, 5, 1, 3"
  })
  void anotherNodeAnswersInTime(Fault fault, int size, long least, long most) {
    for (long seed : Seeds.of(SEEDS)) {
      Run run = new Run(size, seed);
      run.strike(fault);

      assertThat(run.millisUntil(run::anotherAnswers)).as("seed %d", seed).isBetween(least, most);
    }
  }

  @ParameterizedTest(name = "among {0} nodes: at most {1} ms")
  @CsvSource({"2, 70", "5, 600"})
  void anOwnerWhoseCableReturnsAnswersInTime(int size, long most) {
    for (long seed : Seeds.of(SEEDS)) {
      Run run = new Run(size, seed);
      run.strike(Fault.CABLE);
      run.cluster.runMillis(2_000);
      run.cluster.faults.heal();
      run.cluster.link(run.owner, true);

      assertThat(run.millisUntil(() -> run.answers(run.owner)))
          .as("seed %d", seed)
          .isBetween(1L, most);
    }
  }

  private static final class Run {
    final Cluster cluster;
    final SimNode owner;
    private final ServiceIp ip;

    /** The other nodes, the next owner first. */
    private final List<SimNode> standbys;

    Run(int size, long seed) {
      cluster = new Cluster(size, seed, () -> {});
      cluster.stallNanos = 3_000_000_000L;
      ip = cluster.ips.getFirst();
      cluster.startTogether();
      // The seeds spread the fault over one interval of the heartbeats.
      cluster.runMillis(4_000 + seed % 50 * 13);
      List<String> names = cluster.nodes.stream().map(node -> node.name).toList();
      List<SimNode> ranked =
          Rendezvous.order(ip, names).stream()
              .map(name -> cluster.nodes.get(names.indexOf(name)))
              .toList();
      owner = ranked.getFirst();
      standbys = ranked.subList(1, size);
      assertThat(cluster.nodes).filteredOn(this::answers).containsExactly(owner);
    }

    void strike(Fault fault) {
      switch (fault) {
        case POWER -> cutPower(owner);
        case POWER_OF_TWO -> List.of(owner, standbys.getFirst()).forEach(this::cutPower);
        case CABLE -> {
          cluster.faults.cut(owner.index);
          cluster.link(owner, false);
        }
        case MUTE -> cluster.faults.mute(owner.index);
        case DEAF -> cluster.faults.deafen(owner.index);
        case PARTITION ->
            List.of(owner, standbys.getLast()).forEach(node -> cluster.faults.place(node.index, 1));
        case SERVICE_LINK -> cluster.link(owner, false);
        case CRASH -> cluster.kill(owner.index);
        case FREEZE -> cluster.pause(owner.index, LIMIT_MILLIS);
        case DRAIN -> cluster.drain(owner.index, true);
        case DRAIN_BESIDE_A_STALL -> {
          cluster.pause(standbys.getLast().index, LIMIT_MILLIS);
          cluster.drain(owner.index, true);
        }
        case STOP -> cluster.terminate(owner.index);
      }
    }

    private void cutPower(SimNode node) {
      cluster.faults.cut(node.index);
      node.alive = false;
    }

    boolean answers(SimNode node) {
      return node.answers(ip, cluster.nowNanos());
    }

    boolean anotherAnswers() {
      return standbys.stream().anyMatch(this::answers);
    }

    long millisUntil(BooleanSupplier reached) {
      long millis = 0;
      for (; millis < LIMIT_MILLIS && !reached.getAsBoolean(); millis++) {
        cluster.runMillis(1);
      }
      return millis;
    }
  }
}
