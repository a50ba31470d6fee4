package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Shorter timers make a dead host's failover sooner, and nothing else worse. */
@ParameterizedClass
@CsvSource({"2, 4", "20, 60"})
record EarlyClaimSimTest(int intervalMillis, int timeoutMillis) {
  private static final long MS = 1_000_000;

  @Test
  void theIpOfADeadHostMovesOnceAndBeforeTheView() {
    simulate(
        run -> {
          run.cutPower();
          run.cluster.runMillis(claimMillis());
          int successor = run.followed();
          assertThat(successor).isNotEqualTo(run.owner);
          assertThat(run.notes(Note.Claimed.class)).isEmpty();
          for (int millis = 0; millis < 4_000; millis += 10) {
            run.cluster.runMillis(10);
            assertThat(run.followed()).isEqualTo(successor);
          }
          assertThat(run.placed.answering(run.ip)).containsExactly(SimNode.nameOf(successor));
          assertThat(run.notes(Note.GivenBack.class)).isEmpty();
          assertThat(run.notes(Note.Failover.class))
              .map(Note.Failover::flight)
              .filteredOn(it -> it.ips().contains(run.ip.text()))
              .singleElement()
              .matches(it -> it.cause() == FlightRecord.Cause.DEATH)
              .matches(
                  it ->
                      it.firstFrameNanos() - it.lastHeardNanos()
                          < (claimMillis() + intervalMillis) * MS);
        });
  }

  @Test
  void anEarlyClaimWaitsForNoForwardingRule() {
    simulate(
        run -> {
          run.clients.tcp.applyNanos = 500 * MS;
          run.cutPower();
          run.cluster.runMillis(claimMillis());
          assertThat(run.followed()).isNotEqualTo(run.owner);
        });
  }

  @Test
  void anEarlyClaimWaitsForNoAddress() {
    simulate(
        run -> {
          run.cluster.addresses.lateMillis = 500;
          run.cutPower();
          run.cluster.runMillis(claimMillis());
          assertThat(run.followed()).isNotEqualTo(run.owner);
        });
  }

  /** The next probe, the timeout, the last probe's wait, and the kernel's request. */
  private long claimMillis() {
    return timeoutMillis + 2L * intervalMillis + 12;
  }

  @Test
  void aUniqueIpWaitsForTheView() {
    simulate(
        true,
        run -> {
          ServiceIp unique = run.cluster.uniqueIp;
          int owner = Integer.parseInt(run.placed.answering(unique).getFirst().substring(1)) - 1;
          run.cluster.faults.cut(owner);
          run.cluster.kill(owner);
          run.cluster.runMillis(120);
          assertThat(run.placed.answering(unique)).isEmpty();
        });
  }

  @Test
  void aHostMayBeOutOfReachForTheTimeout() {
    simulate(
        run -> {
          run.cluster.faults.cut(run.owner);
          run.expectUnmovedAfter(timeoutMillis - 1);
        });
  }

  @Test
  void aPauseOfTheSwitchMovesNothing() {
    simulate(
        run -> {
          run.cluster.nodes.forEach(node -> run.cluster.faults.cut(node.index));
          run.expectUnmovedAfter(run.placed.random.nextLong(1, 500));
        });
  }

  @Test
  void soDoesOneThatSparesTheHeartbeats() {
    simulate(
        run -> run.cluster.network.separate = true,
        false,
        run -> {
          run.setPaths(ServiceNetwork.Path.DEAD);
          run.cluster.runMillis(run.placed.random.nextLong(1, 150));
          run.setPaths(ServiceNetwork.Path.WHOLE);
          run.expectUnmovedAfter(0);
        });
  }

  @Test
  void aDeadPortOfAStandbyMovesNothing() {
    simulate(
        run -> {
          run.cluster.faults.cut(run.standby());
          run.expectUnmovedAfter(run.placed.random.nextLong(1, 120));
        });
  }

  @Test
  void aBrokenPathToOneStandbyMovesNothing() {
    simulate(
        run -> {
          if (run.placed.size > 2) {
            run.cluster.faults.breakPath(run.owner, run.standby());
            run.expectUnmovedAfter(run.placed.random.nextLong(1, 2_000));
          }
        });
  }

  @Test
  void aStallOrAFirewallMovesNothing() {
    simulate(
        run -> {
          int index = run.placed.random.nextInt(run.placed.size);
          long millis = run.placed.random.nextLong(5, 2_500);
          if (run.placed.random.nextBoolean()) {
            run.cluster.pause(index, millis);
          } else {
            run.cluster.faults.firewall(index);
          }
          run.expectUnmovedAfter(millis);
        });
  }

  @Test
  void lostFramesMoveNothing() {
    simulate(
        run -> {
          run.cluster.loss = 0.01;
          run.expectUnmovedAfter(5_000);
        });
  }

  @Test
  void aLivingOwnerGetsItsIpBackAndNoConnectionBreaks() {
    simulate(
        run -> {
          // A longer outage would end in a view.
          if (claimMillis() > 100) {
            return;
          }
          // Without a standby rule, the successor would reset the packets that come first.
          run.clients.tcp.applyNanos = run.placed.random.nextLong(40 * MS);
          run.cluster.faults.cut(run.owner);
          run.clients.talk(claimMillis() + run.placed.random.nextLong(100 - claimMillis()));
          SimNode successor = run.cluster.nodes.get(run.followed());
          assertThat(successor.index).isNotEqualTo(run.owner);
          run.cluster.faults.heal();
          run.clients.talk(500);

          assertThat(run.followed()).isEqualTo(run.owner);
          assertThat(run.placed.answering(run.ip)).containsExactly(SimNode.nameOf(run.owner));
          run.clients.expectDelivered();
          assertThat(successor.speaker.diagnosis().problems())
              .anyMatch(it -> it.is(ProblemCode.TIMERS_TOO_SHORT));
        });
  }

  @Test
  void eachWrongClaimDoublesThePause() {
    simulate(
        run -> {
          if (claimMillis() > 100) {
            return;
          }
          for (long restMillis : List.of(2_000L, 9_000L, 21_000L)) {
            run.cluster.faults.cut(run.owner);
            run.cluster.runMillis(claimMillis());
            run.cluster.faults.heal();
            run.cluster.runMillis(restMillis);
          }
          assertThat(run.notes(Note.GivenBack.class))
              .filteredOn(it -> it.ip().equals(run.ip.text()))
              .map(Note.GivenBack::pauseMillis)
              .containsExactly(10_000L, 20_000L);
          assertThat(run.cluster.nodes)
              .flatMap(it -> it.speaker.diagnosis().problems())
              .noneMatch(it -> it.is(ProblemCode.TIMERS_TOO_SHORT));
        });
  }

  private void simulate(Consumer<Run> history) {
    simulate(false, history);
  }

  private void simulate(boolean unique, Consumer<Run> history) {
    simulate(_ -> {}, unique, history);
  }

  private void simulate(Consumer<PlacedCluster> setUp, boolean unique, Consumer<Run> history) {
    Consumer<PlacedCluster> whole =
        placed -> {
          placed.cluster.shortTimers = new ShortTimers(intervalMillis * MS, timeoutMillis * MS);
          placed.cluster.delayMaxNanos = 400_000;
          placed.cluster.timeline.eventsMax = 4_000_000;
          placed.cluster.network.suppressesArp = placed.random.nextBoolean();
          setUp.accept(placed);
          history.accept(new Run(placed, unique));
        };
    assertThat(Histories.firstFailure(Seeds.share(500), seed -> PlacedCluster.run(seed, 2, whole)))
        .isEmpty();
  }

  /** A cluster at rest that keeps connections, and the notes of its speakers from then on. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final ConnectionsSimTest.Run clients;
    final ServiceIp ip;
    final int owner;
    private final List<Note> notes = new ArrayList<>();

    Run(PlacedCluster placed, boolean unique) {
      this.placed = placed;
      cluster = placed.cluster;
      clients = new ConnectionsSimTest.Run(placed, ConnectionsSimTest.DRAIN, unique);
      cluster.runMillis(100 + placed.random.nextLong(100));
      ip = clients.ips.getFirst();
      owner = followed();
      cluster.afterStep =
          (_, effects) ->
              effects.stream()
                  .filter(Effect.Tell.class::isInstance)
                  .forEach(it -> notes.add(((Effect.Tell) it).note()));
    }

    <T> List<T> notes(Class<T> type) {
      return notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the host that the clients send to. */
    int followed() {
      return Objects.requireNonNull(clients.tcp.neighbours.get(ip));
    }

    int standby() {
      return (owner + 1 + placed.random.nextInt(placed.size - 1)) % placed.size;
    }

    void cutPower() {
      cluster.faults.cut(owner);
      cluster.kill(owner);
    }

    void setPaths(ServiceNetwork.Path path) {
      cluster.nodes.forEach(node -> cluster.network.path(node.index, path));
    }

    /** Ends the fault after this time, and watches the IP until all is back. */
    void expectUnmovedAfter(long faultMillis) {
      for (long passed = 0; passed < faultMillis + 1_000; passed++) {
        if (passed == faultMillis) {
          cluster.faults.heal();
        }
        cluster.runMillis(1);
        assertThat(placed.answering(ip)).as("%s ms", faultMillis).isSubsetOf(SimNode.nameOf(owner));
      }
      assertThat(placed.answering(ip)).hasSize(1);
    }
  }
}
