package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.View;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Firewall reloads, and pauses of the switch or of all hosts, in clusters of two to eight. */
class OutageSimTest {

  @Test
  void aFirewallReloadOnAnyNodeChangesNoView() {
    simulate(
        2,
        run -> {
          run.forEachNode(
              node -> {
                run.cluster.say("firewall on " + SimNode.nameOf(node));
                run.cluster.faults.firewall(node);
                run.cluster.runMillis(run.random.nextLong(40, 700));
                run.healAndExpectNoChange();
              });
        });
  }

  @Test
  void aFirewallReloadOnAllNodesChangesNoView() {
    simulate(
        2,
        run -> {
          run.forEachNode(
              node -> {
                run.cluster.faults.firewall(node);
                run.cluster.runMillis(run.random.nextLong(100));
              });
          run.cluster.runMillis(500);
          run.healAndExpectNoChange();
        });
  }

  @Test
  void theOwnerServesWhileTheFirewallOfAnotherNodeReloads() {
    simulate(
        2,
        run -> {
          run.cluster.faults.firewall(run.standby);
          for (int millis = 0; millis < 600; millis += 5) {
            run.cluster.runMillis(5);
            assertThat(run.placed.answering(run.ip)).containsExactly(run.owners.get(run.ip));
          }
        });
  }

  @Test
  void aDeafNodeDoesNotAnswerForAnOwnerThatHasHandedOverAndStopped() {
    simulate(
        3,
        cluster -> cluster.graceNanos = 30_000_000_000L,
        run -> {
          Cluster cluster = run.cluster;
          SimNode owner = cluster.nodes.get(run.owner);
          SimNode deaf = cluster.nodes.get(run.standby);
          int next =
              IntStream.range(0, 3)
                  .filter(it -> it != run.owner && it != run.standby)
                  .findFirst()
                  .orElseThrow();
          cluster.runMillis(11_000);
          cluster.faults.part(run.standby, 1);
          cluster.runMillis(500);
          cluster.step(
              deaf,
              new Event.ForeignClaim(run.ip, SimNode.LINK, cluster.segment.macOf(next), true));
          cluster.kill(run.owner);
          cluster.detectors.portClosed(deaf, owner.id);
          // The successor is silent for a moment, as it is without its lease.
          cluster.pause(next, 800);
          for (int millis = 0; millis < 2_000; millis += 10) {
            cluster.runMillis(10);
            assertThat(String.valueOf(deaf.holds(run.ip, cluster.nowNanos())))
                .isNotEqualTo(cluster.segment.macOf(run.owner));
          }
        });
  }

  @Test
  void aFirewallThatStaysEndsTheGraceOfAHostThatAnswers() {
    simulate(
        3,
        run -> {
          run.cluster.faults.firewall(run.owner);
          run.cluster.runMillis(2_800);
          run.expectSameViews();
          run.cluster.runMillis(500);
          assertThat(run.placed.answering(run.ip)).hasSize(1).doesNotContain(run.ownerName());
          assertThat(run.outcomesOfOwner()).isNotEmpty().containsOnly("expired");
        });
  }

  @Test
  void aPowerCutJustAfterAPauseOfTheSwitchTakesOneTimeout() {
    Consumer<Run> history =
        run -> {
          run.forEachNode(run.cluster.faults::cut);
          run.cluster.runMillis(run.random.nextLong(400, 500));
          run.cluster.faults.heal();
          run.cluster.runMillis(250);
          run.cluster.faults.cut(run.owner);
          // In a larger cluster, a speaker does not hear each peer again.
          run.cluster.runMillis(run.placed.size <= 5 ? 300 : 1_500);
          assertThat(run.placed.answering(run.ip)).hasSize(1).doesNotContain(run.ownerName());
        };
    simulate(3, history);
    // The view overtakes an alert.
    run(623_175_793, 3, _ -> {}, history);
    run(623_175_827, 3, _ -> {}, history);
  }

  @Test
  void aPowerCutDuringAFirewallReloadTakesOneTimeout() {
    simulate(
        3,
        run -> {
          run.cluster.faults.firewall(run.owner);
          run.cluster.runMillis(run.random.nextLong(300, 1_000));
          run.cutPower(run.owner);
          run.cluster.runMillis(230);
          assertThat(run.placed.answering(run.ip)).hasSize(1);
          assertThat(run.outcomesOfOwner()).isNotEmpty().containsOnly("host-silent");
        });
  }

  @Test
  void aPowerCutWaitsForNoOtherSignOfLife() {
    simulate(
        2,
        run -> {
          run.cutPower(run.owner);
          run.cluster.runMillis(210);
          run.expectOneMemberLess();
        });
  }

  @Test
  void aPauseOfTheSwitchChangesNoView() {
    simulate(2, run -> run.pauseSwitch(550));
    // Jitter has made the peers late, and the witness has answered, just before the pause.
    run(655643739, 2, _ -> {}, run -> run.pauseSwitch(550));
  }

  /** A busy hypervisor stops the speakers for less time than counts as an outage of their own. */
  @Test
  void shortStallsDuringAPauseOfTheSwitchChangeNoView() {
    simulate(
        2,
        run -> {
          for (int round = 0; round < 8; round++) {
            run.cluster.say("the switch pauses");
            run.forEachNode(run.cluster.faults::cut);
            for (int millis = 0; millis < 700; millis += 20) {
              if (millis == 500) {
                run.cluster.faults.heal();
              }
              if (run.random.nextInt(10) == 0) {
                long stall = run.random.nextLong(30, 130);
                run.forEachNode(node -> run.cluster.pause(node, stall));
              }
              run.cluster.runMillis(20);
            }
            run.healAndExpectNoChange();
          }
        });
  }

  /** A pair cannot tell such a pause from a power cut, and others only for two timeouts. */
  @Test
  void withoutAWitnessAShortPauseOfTheSwitchChangesNoView() {
    simulate(3, cluster -> cluster.network.hasRouter = false, run -> run.pauseSwitch(290));
  }

  @Test
  void aHostThatDiesDuringAPauseOfTheSwitchIsFoundAfterIt() {
    simulate(
        2,
        run -> {
          run.forEachNode(run.cluster.faults::cut);
          run.cluster.runMillis(run.random.nextLong(150, 450));
          run.cluster.faults.heal();
          run.cutPower(run.owner);
          run.cluster.runMillis(300);
          run.expectOneMemberLess();
          run.cluster.runMillis(2_000);
          assertThat(run.placed.answering(run.ip)).hasSize(1);
        });
  }

  @Test
  void aNodeThatStaysCutOffGivesUpItsPeers() {
    simulate(
        2,
        run -> {
          run.cluster.faults.cut(run.owner);
          run.cluster.runMillis(run.placed.size > 5 ? 2_000 : 1_200);
          assertThat(Objects.requireNonNull(run.cluster.nodes.get(run.owner).view).members())
              .hasSize(1);
        });
  }

  /** The kernels stand still too, as in a snapshot of the virtual machines. */
  @Test
  void hostsThatPauseTogetherAndWakeInTurnChangeNoView() {
    simulate(
        2,
        run -> {
          for (int round = 0; round < 4; round++) {
            long millis = run.random.nextLong(150, 2_000);
            run.forEachNode(run.cluster.faults::cut);
            run.forEachNode(node -> run.cluster.pause(node, millis + run.random.nextLong(80)));
            run.cluster.runMillis(millis + 80);
            run.healAndExpectNoChange();
          }
        });
  }

  private static void simulate(int sizeMin, Consumer<Run> history) {
    simulate(sizeMin, _ -> {}, history);
  }

  private static void simulate(int sizeMin, Consumer<Cluster> setUp, Consumer<Run> history) {
    int count = Seeds.share(60);
    assertThat(Histories.firstFailure(count, seed -> run(seed, sizeMin, setUp, history))).isEmpty();
  }

  private static void run(long seed, int sizeMin, Consumer<Cluster> setUp, Consumer<Run> history) {
    var placed = new PlacedCluster(seed, sizeMin, List.of(sizeMin, 3, 5, 8).get((int) (seed % 4)));
    setUp.accept(placed.cluster);
    try {
      history.accept(new Run(placed));
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + placed.cluster.story(), e);
    }
  }

  /** A settled cluster, with or without a unique IP. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SplittableRandom random;
    final SortedMap<ServiceIp, String> owners;
    final ServiceIp ip;
    final int owner;
    final int standby;
    private final View view;

    Run(PlacedCluster placed) {
      this.placed = placed;
      cluster = placed.cluster;
      random = placed.random;
      cluster.stallNanos = 3_000_000_000L;
      cluster.configuration.unique = random.nextBoolean();
      // Keeps the histories of the seeds that the tests name.
      var _ = random.nextBoolean();
      placed.failback = random.nextBoolean() ? Duration.ZERO : Preference.NEVER;
      placed.startAll();
      cluster.runMillis(random.nextLong(50));
      owners = placed.agreedOwners();
      ip = cluster.ips.getFirst();
      owner = Integer.parseInt(placed.answering(ip).getFirst().substring(1)) - 1;
      standby = (owner + random.nextInt(1, placed.size)) % placed.size;
      view = Objects.requireNonNull(cluster.nodes.getFirst().view);
    }

    String ownerName() {
      return SimNode.nameOf(owner);
    }

    void forEachNode(IntConsumer action) {
      IntStream.range(0, placed.size).forEach(action);
    }

    void cutPower(int node) {
      cluster.say("power cut of " + SimNode.nameOf(node));
      cluster.faults.cut(node);
      cluster.nodes.get(node).alive = false;
    }

    void pauseSwitch(long millisMax) {
      for (int round = 0; round < 4; round++) {
        cluster.say("the switch pauses");
        forEachNode(cluster.faults::cut);
        cluster.runMillis(random.nextLong(100, millisMax));
        healAndExpectNoChange();
      }
    }

    void healAndExpectNoChange() {
      cluster.say("heal");
      cluster.faults.heal();
      cluster.runMillis(random.nextLong(1_200, 1_250));
      expectSameViews();
      assertThat(placed.agreedOwners()).isEqualTo(owners);
    }

    void expectOneMemberLess() {
      assertThat(cluster.nodes)
          .filteredOn(node -> node.alive)
          .extracting(node -> Objects.requireNonNull(node.view).members().size())
          .containsOnly(placed.size - 1);
    }

    void expectSameViews() {
      assertThat(cluster.nodes).extracting(node -> node.view).containsOnly(view);
    }

    List<String> outcomesOfOwner() {
      return cluster.nodes.stream()
          .flatMap(node -> node.speaker.diagnosis().stalls().latest().stream())
          .filter(stall -> stall.node().equals(ownerName()))
          .map(StallStatus.Entry::outcome)
          .toList();
    }
  }
}
