package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.FlightRecord;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The setting {@code restartGrace}: which MAC address the clients are given, and when. */
class RestartSimTest {
  private static final long GRACE_MILLIS = 10_000;

  @Test
  void aRollingRestartMovesNoIpAndKeepsTheAddresses() {
    simulate(
        2,
        run -> {
          for (int node = 0; node < run.placed.size; node++) {
            run.restart(node);
            run.expectUnmoved(400);
            assertThat(run.cluster.nodes.get(node).alive).isFalse();
            run.expectServed();
            run.expectUnmoved(run.placed.random.nextLong(7_000));
            run.placed.start(node);
            run.expectUnmoved(2_500);
            assertThat(run.placed.agreedOwners()).isEqualTo(run.owners);
          }
          run.expectUnmoved(GRACE_MILLIS);
          assertThat(run.cluster.nodes).allMatch(node -> node.proxied.isEmpty());
          assertThat(run.cluster.conflicts).isZero();
          for (SimNode node : run.cluster.nodes) {
            assertThat(
                    node.speaker.status(Long.MAX_VALUE, run.cluster.nowNanos()).get().failovers())
                .allMatch(flight -> flight.from().isEmpty());
          }
        });
  }

  @Test
  void aSpeakerWithoutARestartFileResumesItsIpsAlthoughTheirProxyRestarts() {
    Consumer<Run> history =
        run -> {
          run.restart(run.victim);
          run.cluster.runMillis(1_000);
          int proxy =
              run.cluster.nodes.stream()
                  .filter(it -> it.alive && it.proxied.containsKey(run.ip))
                  .findFirst()
                  .orElseThrow()
                  .index;
          run.restart(proxy);
          run.cluster.runMillis(80);
          run.placed.start(run.victim);
          run.cluster.runMillis(3_000);
          assertThat(run.placed.answering(run.ip)).containsExactly(run.name);
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
          run.placed.start(proxy);
          run.cluster.runMillis(3_000);
          assertThat(run.placed.answering(run.ip)).containsExactly(run.name);
        };
    simulate(3, history);
  }

  @Test
  void aSpeakerThatRanksFirstLeavesAnIpToItsRestartingOwner() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(125), seed -> PlacedCluster.run(seed, 3, RestartSimTest::outrank)))
        .isEmpty();
  }

  /** The hash's first choice is unhealthy, and has recovered when its next speaker starts. */
  private static void outrank(PlacedCluster placed) {
    Cluster cluster = placed.cluster;
    cluster.fromFiles = true;
    placed.failback = Duration.ZERO;
    Collections.fill(placed.prefer, List.of());
    List<String> names = cluster.nodes.stream().map(node -> node.name).toList();
    List<String> order = Rendezvous.order(cluster.ips.getFirst(), names);
    int first = Run.indexOf(order.getFirst());
    placed.health[first] = ServiceHealth.DEMOTED;
    var run = new Run(placed);
    run.restart(first);
    cluster.runMillis(1_000);
    run.restart(run.victim);
    cluster.runMillis(50);
    // The new speaker waits for this late peer, so it has not settled when the owner leaves.
    SimNode late = cluster.nodes.get(Run.indexOf(order.getLast()));
    cluster.loops.starve(late, 300, 1);
    cluster.step(late, new Event.TimePassed());
    cluster.start(first);
    placed.setHealth(first, ServiceHealth.HEALTHY);
    for (int millis = 0; millis < 3_000; millis += 5) {
      cluster.runMillis(5);
      assertThat(run.given(run.ip)).isSubsetOf(run.macOf(run.name));
      assertThat(run.given(cluster.uniqueIp)).hasSizeLessThan(2);
    }
    placed.start(run.victim);
    cluster.runMillis(4_000);
    assertThat(placed.agreedOwners()).containsEntry(run.ip, order.getFirst());
  }

  @Test
  void aLatePeerHonoursTheGraceAndCountsAsNoOwnerMeanwhile() {
    simulate(
        3,
        run -> {
          SimNode late = run.cluster.nodes.get(run.anyPeer());
          run.cluster.loops.starve(late, 400, 2_000);
          run.crash(run.victim);
          run.cluster.runMillis(5_000);
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
          assertThat(run.cluster.nodes)
              .filteredOn(node -> node.alive)
              .extracting(node -> Objects.requireNonNull(node.speaker.owners()).byIp().get(run.ip))
              .containsOnly(run.name);
        });
  }

  @Test
  void aSpeakerThatJoinsBeforeItsLinkIsOpenKeepsItsIps() {
    simulate(
        2,
        run -> {
          run.cluster.links.openNanos = 800_000_000L;
          run.restart(run.victim);
          run.expectUnmoved(1_000);
          run.placed.start(run.victim);
          run.expectUnmoved(3_000);
          assertThat(run.placed.agreedOwners()).isEqualTo(run.owners);
        });
  }

  @Test
  void aNodeThatCrashesBetweenWinningAnIpAndClaimingItGetsNoGraceForIt() {
    simulate(
        2,
        run -> {
          run.cluster.drain(run.victim, true);
          run.cluster.runMillis(7_000);
          // It misses the acknowledgements, for which its claim waits.
          run.cluster.nodes.get(run.victim).deafUntilNanos =
              run.cluster.nowNanos() + 1_000_000_000L;
          run.cluster.drain(run.victim, false);
          run.cluster.runMillis(300);
          run.crash(run.victim);
          run.cluster.runMillis(500);
          run.expectMoved();
        });
  }

  @Test
  void anOwnerWhoseLeaseLapsesWhileAPeerLeavesKeepsItsIps() {
    simulate(
        4,
        run -> {
          run.restart((run.victim + 1) % run.placed.size);
          run.cluster.runMillis(20);
          SimNode owner = run.cluster.nodes.get(run.victim);
          run.cluster.step(owner, new Event.LeaseChanged(false));
          run.expectUnmoved(200);
          run.cluster.step(owner, new Event.LeaseChanged(true));
          run.expectUnmoved(2_000);
          assertThat(run.placed.answering(run.ip)).containsExactly(run.name);
        });
  }

  @Test
  void aPeerThatStallsAndMergesBackDuringTheGraceMovesNoneOfTheHeldIps() {
    simulate(
        3,
        run -> {
          run.owners.values().removeIf(owner -> !owner.equals(run.name));
          run.restart(run.victim);
          run.expectUnmoved(run.placed.random.nextLong(500, 1_500));
          run.cluster.pause(run.anyPeer(), run.placed.random.nextLong(220, 900));
          run.expectUnmoved(4_000);
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
          run.placed.start(run.victim);
          run.expectUnmoved(2_500);
          assertThat(run.placed.answering(run.ip)).containsExactly(run.name);
        });
  }

  @Test
  void theGraceResumesIfTheOnlyPeerDiesAsItMerges() {
    simulate(
        3,
        run -> {
          if (run.placed.size > 3) {
            return;
          }
          int peer = run.anyPeer();
          SimNode last = run.cluster.nodes.get(3 - peer - run.victim);
          run.cluster.faults.cut(peer);
          run.cluster.runMillis(2_000);
          run.restart(run.victim);
          run.cluster.runMillis(1_000);
          run.cluster.afterStep =
              run.cluster.afterStep.andThen(
                  (_, _) -> {
                    if (!last.detector.subjects().isEmpty()) {
                      run.cluster.faults.cut(peer);
                    }
                  });
          run.cluster.faults.heal();
          for (int i = 0; i < 3_000 && last.detector.subjects().isEmpty(); i++) {
            run.cluster.runMillis(1);
          }
          assertThat(last.detector.subjects()).hasSize(1);
          run.cluster.runMillis(600);
          assertThat(last.proxied).isNotEmpty();
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
          run.cluster.kill(peer);
        });
  }

  @Test
  void theGraceEndsInAMergeWithAPeerThatHasEndedIt() {
    simulate(
        3,
        run -> {
          run.restart(run.victim);
          run.expectUnmoved(1_000);
          SimNode peer = run.cluster.nodes.get(run.anyPeer());
          run.cluster.faults.cut(peer.index);
          run.cluster.runMillis(1_500);
          boolean ended = peer.speaker.diagnosis().graces().isEmpty();
          run.cluster.faults.heal();
          run.cluster.runMillis(4_000);
          if (!ended) {
            // A peer that is cut off need not become the holder, and then probes no host.
            assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
            return;
          }
          run.expectMoved();
          assertThat(run.cluster.nodes).allMatch(node -> node.proxied.isEmpty());
        });
  }

  @Test
  void aCrashWithoutAnIcmpErrorMovesNoIpIfTheNewSpeakerStartsWithinTheStallGrace() {
    simulate(
        2,
        run -> {
          run.cluster.stallNanos = 3_000_000_000L;
          run.cluster.nodes.forEach(
              node -> run.cluster.step(node, new Event.StallConfigured(run.cluster.stallNanos)));
          run.expectUnmoved(500);
          run.cluster.kernels.withoutErrors.add(run.victim);
          run.cluster.kill(run.victim);
          run.expectUnmoved(run.placed.random.nextLong(250, 2_500));
          run.placed.start(run.victim);
          run.expectUnmoved(5_000);
          assertThat(run.placed.agreedOwners()).isEqualTo(run.owners);
        });
  }

  @Test
  void aPowerCutDuringTheGraceCostsNoMoreThanAnyOther() {
    simulate(
        2,
        run -> {
          run.restart(run.victim);
          run.expectUnmoved(run.placed.random.nextLong(1_000, 3_000));
          run.cluster.faults.cut(run.victim);
          run.cluster.runMillis(200);
          run.expectMoved();
          SimNode next = run.cluster.nodes.get(run.ownerOf(run.ip));
          FlightRecord flight =
              next.speaker
                  .status(Long.MAX_VALUE, run.cluster.nowNanos())
                  .get()
                  .failovers()
                  .getFirst();
          assertThat(flight.from()).isEqualTo(run.name);
          assertThat(flight.claimedNanos() - flight.lastHeardNanos())
              .as("without the grace")
              .isBetween(100_000_000L, 220_000_000L);
          assertThat(flight.viewNanos()).isBetween(flight.lastHeardNanos(), flight.claimedNanos());
        });
  }

  @Test
  void theIpsMoveWhenTheGraceEnds() {
    simulate(
        2,
        run -> {
          run.crash(run.victim);
          run.expectUnmoved(GRACE_MILLIS);
          run.cluster.runMillis(400);
          run.expectMoved();
          run.cluster.runMillis(6_000);
          assertThat(run.cluster.addresses.has(run.victim, run.ip)).isFalse();
        });
  }

  @Test
  void silenceAndAStopGetNoGrace() {
    simulate(
        3,
        run -> {
          switch (run.placed.random.nextInt(3)) {
            case 0 -> run.cluster.pause(run.victim, 5_000);
            case 1 -> run.cluster.terminate(run.victim);
            default -> {
              run.restart(run.victim);
              run.cluster.terminate(run.victim);
            }
          }
          run.cluster.runMillis(400);
          assertThat(run.placed.answering(run.ip)).hasSize(1).doesNotContain(run.name);
          assertThat(run.cluster.nodes).allMatch(node -> node.proxied.isEmpty());
        });
  }

  @Test
  void aSpeakerThatWasTakenForCrashedButStillSendsLosesItsGrace() {
    simulate(
        3,
        run -> {
          run.crash(run.victim);
          run.expectUnmoved(500);
          var alive = new Event.SignOfLife(run.cluster.nodes.get(run.victim).id);
          run.cluster.nodes.forEach(node -> run.cluster.step(node, alive));
          run.cluster.runMillis(100);
          run.expectMoved();
        });
  }

  @Test
  void theNextNodeHoldsAnIpWhenItsHolderDies() {
    simulate(
        5,
        run -> {
          run.restart(run.victim);
          run.expectUnmoved(1_000);
          SimNode holder =
              run.cluster.nodes.stream()
                  .filter(node -> node.proxied.containsKey(run.ip))
                  .findFirst()
                  .orElseThrow();
          run.cluster.faults.cut(holder.index);
          holder.alive = false;
          run.cluster.runMillis(1_000);
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));
        });
  }

  @Test
  void aNodeHoldsAnIpThatItCouldNotOwnUntilThePlanDropsTheOwner() {
    simulate(
        3,
        run -> {
          run.cluster.allow(new TreeSet<>(Set.of(run.name)), 1);
          run.cluster.runMillis(4_000);
          run.restart(run.victim);
          run.cluster.runMillis(1_000);
          assertThat(run.given(run.ip)).containsExactly(run.macOf(run.name));

          SortedSet<String> others = new TreeSet<>();
          run.cluster.nodes.forEach(node -> others.add(node.name));
          others.remove(run.name);
          run.cluster.allow(others, 1);
          run.cluster.runMillis(1_500);
          run.expectMoved();
        });
  }

  @Test
  void clientsAreNeverGivenTwoHostsForTheUniqueIpAndOneOwnerIsLeftAfterAnyFaults() {
    simulate(
        3,
        run -> {
          SplittableRandom random = run.placed.random;
          for (int faults = 0; faults < 6; faults++) {
            int node = random.nextInt(run.placed.size);
            boolean alive = run.cluster.nodes.get(node).alive;
            switch (alive ? random.nextInt(6) : 6) {
              case 0, 1 -> run.restart(node);
              case 2 -> run.cluster.kill(node);
              case 3 -> run.cluster.faults.cut(node);
              case 4 -> run.cluster.pause(node, random.nextLong(100, 1_500));
              case 5 -> run.cluster.faults.heal();
              default -> run.placed.start(node);
            }
            for (long left = random.nextLong(1_500); left > 0; left--) {
              run.cluster.runMillis(1);
              assertThat(run.given(run.cluster.uniqueIp)).hasSizeLessThan(2);
            }
          }
          run.cluster.faults.heal();
          run.cluster.runMillis(GRACE_MILLIS + 2_000);
          run.cluster.nodes.stream()
              .filter(node -> !node.alive)
              .toList()
              .forEach(node -> run.placed.start(node.index));
          run.cluster.runMillis(6_000);
          run.placed.agreedOwners();
          assertThat(run.cluster.nodes).allMatch(node -> node.proxied.isEmpty());
        });
  }

  private static void simulate(int sizeMin, Consumer<Run> history) {
    Consumer<PlacedCluster> prepared = placed -> history.accept(new Run(placed));
    assertThat(
            Histories.firstFailure(
                Seeds.share(125), seed -> PlacedCluster.run(seed, sizeMin, prepared)))
        .isEmpty();
  }

  /** A settled cluster, in which some IPs are not on the node that their hash prefers. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SortedMap<ServiceIp, String> owners;
    final ServiceIp ip;
    final int victim;
    final String name;

    Run(PlacedCluster placed) {
      this.placed = placed;
      cluster = placed.cluster;
      cluster.graceNanos = GRACE_MILLIS * 1_000_000;
      cluster.configuration.addresses = Map.of("web", AddressMode.OWNER, "lock", AddressMode.OWNER);
      ip = cluster.ips.getFirst();
      placed.startAll();
      int first = ownerOf(ip);
      cluster.drain(first, true);
      cluster.runMillis(1_000);
      cluster.drain(first, false);
      cluster.runMillis(PlacedCluster.DELAY.toMillis() + 2_000);
      owners = new TreeMap<>(placed.agreedOwners());
      victim = ownerOf(ip);
      name = SimNode.nameOf(victim);
    }

    int ownerOf(ServiceIp which) {
      return indexOf(placed.answering(which).getFirst());
    }

    int anyPeer() {
      return (victim + placed.random.nextInt(1, placed.size)) % placed.size;
    }

    private static int indexOf(String node) {
      return Integer.parseInt(node.substring(1)) - 1;
    }

    String macOf(String node) {
      return cluster.segment.macOf(indexOf(node));
    }

    void restart(int index) {
      SimNode node = cluster.nodes.get(index);
      cluster.say("restart " + node.name);
      cluster.whenAwake(node, () -> cluster.step(node, new Event.RestartRequested()));
    }

    /** The kernel's hint reaches at least one peer. */
    void crash(int index) {
      cluster.kill(index);
      cluster.detectors.portClosed(
          cluster.nodes.get((index + 1) % placed.size), cluster.nodes.get(index).id);
    }

    /** Returns the MAC addresses that a new client is given. */
    Set<String> given(ServiceIp which) {
      return cluster.segment.given(which);
    }

    void expectUnmoved(long millis) {
      for (long left = millis; left > 0; left -= 5) {
        cluster.runMillis(5);
        owners.forEach(
            (each, owner) -> {
              assertThat(Set.of(macOf(owner)).containsAll(given(each)))
                  .as("only %s for %s", owner, each)
                  .isTrue();
              // The last of two nodes has no quorum, and releases a unique IP.
              boolean lapses = placed.size == 2 && each.equals(cluster.uniqueIp);
              assertThat(lapses || cluster.addresses.has(indexOf(owner), each))
                  .as("%s on %s", each, owner)
                  .isTrue();
            });
      }
    }

    void expectServed() {
      for (ServiceIp each : cluster.ips.subList(0, placed.size == 2 ? 3 : 4)) {
        assertThat(given(each))
            .as(each.text())
            .containsExactly(macOf(Objects.requireNonNull(owners.get(each))));
        cluster.nodes.stream()
            .filter(node -> node.alive)
            .forEach(
                node ->
                    assertThat(Objects.requireNonNull(node.speaker.owners()).byIp())
                        .containsEntry(each, owners.get(each)));
      }
    }

    void expectMoved() {
      assertThat(placed.answering(ip)).hasSize(1).doesNotContain(name);
      assertThat(given(ip)).hasSize(1);
    }
  }
}
