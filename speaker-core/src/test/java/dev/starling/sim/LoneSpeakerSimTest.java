package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Effect;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A speaker that hears neither a peer nor its witness, but a client or a guest of its host. */
class LoneSpeakerSimTest {
  private static final int COUNT = Math.max(20, Seeds.share(100));
  private static final long TAKEOVER_MILLIS = 3_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theStandbyServesWhenTheRouterLeavesWithTheOwner(boolean orderly) {
    histories(
        pair -> {
          if (orderly) {
            pair.cluster.terminate(pair.owner.index);
            pair.run(3_000);
            pair.keeper = pair.standby;
          }
          pair.powerOff(pair.owner);
          pair.network.routerIsOn = false;
          pair.run(TAKEOVER_MILLIS);
          pair.keeper = pair.standby;
          pair.run(5_000);
          assertThat(pair.causes(pair.standby)).contains("witness_replaced");
          assertThat(pair.standby.published()).doesNotContain(pair.cluster.uniqueIp);

          pair.network.routerIsOn = true;
          pair.cluster.connections.neighbours.clear();
          pair.run(2_000);
          assertThat(pair.causes(pair.standby)).isEmpty();
          assertThat(pair.cluster.connections.neighbours)
              .as("the router, which has missed the first announcements")
              .containsEntry(pair.ips.getFirst(), pair.standby.index);
        });
  }

  @Test
  void anOwnerWithoutStandbyServesThroughAReboot() {
    histories(
        pair -> {
          pair.powerOff(pair.standby);
          pair.run(5_000);
          pair.keeper = pair.owner;
          for (int reboot = 0; reboot < 3; reboot++) {
            pair.network.routerIsOn = false;
            pair.run(pair.random.nextLong(100, 8_000));
            pair.network.routerIsOn = true;
            pair.run(pair.random.nextLong(100, 3_000));
          }
        });
  }

  @Test
  void aStandbyThatNoMachineAnswersIsSilentAndProbesLittle() {
    histories(
        pair -> {
          pair.network.routerIsOn = false;
          pair.powerOff(pair.owner);
          pair.run(5_000);
          assertThat(pair.standby.published()).containsAll(pair.ips);
          pair.network.hasClient = false;
          pair.run(1_200);
          pair.searches = 0;
          pair.run(6_000);
          assertThat(pair.standby.published()).isEmpty();
          assertThat(pair.searches).isBetween(19, 21);
        });
  }

  /** Its frames arrive, so an announcement would take the clients from the owner. */
  @Test
  void aDeafStandbyClaimsNothing() {
    histories(
        pair -> {
          pair.cluster.faults.deafen(pair.standby.index);
          pair.run(10_000);
          assertThat(pair.standby.published()).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostThatHeardOnlyItsGuestsDisturbsNoOwner(boolean wasOwner) {
    histories(
        pair -> {
          SimNode cut = wasOwner ? pair.owner : pair.standby;
          SimNode real = wasOwner ? pair.standby : pair.owner;
          pair.network.guests.set(cut.index);
          pair.cluster.faults.cut(cut.index);
          pair.run(TAKEOVER_MILLIS);
          assertThat(cut.published()).containsAll(pair.ips);
          pair.keeper = real;
          // The first announcements are over by then.
          pair.run(pair.random.nextLong(3_500, 8_000));
          pair.cluster.faults.heal();
          pair.run(5_000);
          assertThat(cut.published()).doesNotContainAnyElementsOf(pair.ips);
          pair.assertClientsUse(real);
        });
  }

  @Test
  void theOwnerSoonResumesAfterAnAnnouncementThatPassesJustAsTheUplinkReturns() {
    histories(
        pair -> {
          pair.network.guests.set(pair.standby.index);
          pair.cluster.faults.cut(pair.standby.index);
          for (int i = 0; i < TAKEOVER_MILLIS && pair.standby.published().isEmpty(); i++) {
            pair.run(1);
          }
          pair.run(pair.random.nextLong(90, 100));
          pair.cluster.faults.heal();
          pair.run(1_000);
          pair.keeper = pair.owner;
          pair.run(4_000);
          pair.assertClientsUse(pair.owner);
        });
  }

  /** A limit: no reply tells this standby that its announcements reach the owner's clients. */
  @Test
  void theOwnerTakesItsIpsBackFromADeafStandbyThatHearsGuests() {
    histories(
        pair -> {
          pair.network.guests.set(pair.standby.index);
          pair.cluster.faults.deafen(pair.standby.index);
          pair.run(7_000);
          pair.keeper = pair.owner;
          pair.run(70_000);
          pair.assertClientsUse(pair.owner);
        });
  }

  @Test
  void theOwnerKeepsItsIpsThroughARebootOfTheSwitchAlthoughBothHearGuests() {
    histories(
        pair -> {
          pair.network.guests.set(0, 2);
          pair.cluster.faults.cut(0);
          pair.cluster.faults.cut(1);
          pair.run(pair.random.nextLong(4_000, 8_000));
          pair.cluster.faults.heal();
          pair.cluster.faults.cut(pair.random.nextInt(2));
          pair.run(pair.random.nextLong(1_200));
          pair.cluster.faults.heal();
          pair.run(1_000);
          pair.keeper = pair.owner;
          pair.run(4_000);
          pair.assertClientsUse(pair.owner);
        });
  }

  private static void histories(Consumer<Pair> history) {
    assertThat(Histories.firstFailure(COUNT, seed -> new Pair(seed).play(history))).isEmpty();
  }

  /** Two hosts with {@code failback: never}, so that a needless move would last. */
  private static final class Pair {
    final SplittableRandom random;
    final Cluster cluster;
    final ServiceNetwork network;
    final List<ServiceIp> ips;
    final SimNode owner;
    final SimNode standby;

    /** The node that must answer for all {@link #ips} at every moment. */
    @Nullable SimNode keeper;

    int searches;

    Pair(long seed) {
      random = new SplittableRandom(seed);
      cluster = new Cluster(2, random.nextLong(), this::check);
      network = cluster.network;
      ips = cluster.ips.subList(0, 3);
      cluster.stallNanos = 3_000_000_000L;
      int first = random.nextInt(2);
      var preference = new Preference(List.of(SimNode.nameOf(first)), Preference.NEVER);
      cluster.configuration.placement = _ -> new PlacementRules(preference, new TreeMap<>());
      cluster.afterStep =
          (_, effects) ->
              searches += effects.contains(new Effect.ProbeNeighbours(SimNode.LINK)) ? 1 : 0;
      cluster.start(0);
      cluster.start(1);
      run(5_000 + random.nextInt(1_000));
      owner = cluster.nodes.get(first);
      standby = cluster.nodes.get(1 - first);
    }

    void play(Consumer<Pair> history) {
      try {
        assertThat(owner.published()).containsAll(ips);
        history.accept(this);
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
      }
    }

    void run(long millis) {
      cluster.runMillis(millis);
    }

    void powerOff(SimNode node) {
      cluster.faults.cut(node.index);
      if (node.alive) {
        cluster.kill(node.index);
      }
    }

    List<String> causes(SimNode node) {
      return node.speaker.diagnosis().problems().stream().map(Problem::cause).toList();
    }

    void assertClientsUse(SimNode node) {
      ips.forEach(ip -> assertThat(cluster.connections.neighbours).containsEntry(ip, node.index));
    }

    private void check() {
      if (keeper != null && !keeper.published().containsAll(ips)) {
        throw new AssertionError(keeper.name + " answers only for " + keeper.published());
      }
    }
  }
}
