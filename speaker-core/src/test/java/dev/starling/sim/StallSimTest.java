package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The setting {@code detection.stallGrace}, with placement, addresses and the restart grace. */
class StallSimTest {
  private static final long GRACE_MILLIS = 3_000;
  private static final long RESTART_GRACE_NANOS = 10_000_000_000L;

  @Test
  void aStallOfAnyNodeMovesNothingAndNewClientsAreServed() {
    simulate(
        2,
        run -> {
          for (int node = 0; node < run.placed.size; node++) {
            long millis = run.random.nextLong(400, 2_800);
            run.cluster.pause(node, millis);
            run.expectUnmoved(270);
            run.expectServed(millis + 120);
            assertThat(run.cluster.nodes).allMatch(each -> each.proxied.isEmpty());
            StallStatus.Entry seen = run.lastStallSeenBy((node + 1) % run.placed.size);
            assertThat(seen.node()).isEqualTo(SimNode.nameOf(node));
            assertThat(seen.outcome()).isEqualTo("resumed");
            assertThat(seen.millis(0)).isBetween(millis - 10, millis + 120);
          }
        });
  }

  @Test
  void stallsOfManyNodesAtOnceMoveNothing() {
    simulate(
        2,
        run -> {
          for (int round = 0; round < 4; round++) {
            for (int node = 0; node < run.placed.size; node++) {
              if (round == 0 || run.random.nextBoolean()) {
                run.cluster.pause(node, run.random.nextLong(100, 2_000));
                run.expectUnmoved(run.random.nextInt(3) * 50L);
              }
            }
            run.expectUnmoved(2_300);
            run.expectServed(50);
          }
        });
  }

  @Test
  void thePortFailoverOfABondWithMiimon100MovesNothing() {
    simulate(
        2,
        run -> {
          for (int round = 0; round < 10; round++) {
            run.cluster.faults.cut(run.random.nextBoolean() ? run.victim : run.peer);
            run.expectUnmoved(110);
            run.cluster.faults.heal();
            run.expectUnmoved(run.random.nextLong(500, 600));
            run.expectServed(20);
          }
        });
  }

  @Test
  void theIpsMoveWhenTheGraceHasPassed() {
    simulate(
        2,
        run -> {
          run.cluster.pause(run.victim, 5_000);
          run.expectUnmoved(GRACE_MILLIS - 100);
          run.expectMovedAfter(250);
          assertThat(run.lastStallSeenBy(run.peer).outcome()).isEqualTo("expired");
          run.cluster.runMillis(6_000);
          assertThat(run.stallsSeenBy(run.victim).latest()).as("of its healthy peers").isEmpty();
        });
  }

  @Test
  void aPauseOfAnObserverDoesNotProlongTheGrace() {
    simulate(
        2,
        run -> {
          run.cluster.pause(run.victim, 6_000);
          run.expectUnmoved(500);
          run.cluster.pause(run.peer, 1_500);
          run.expectUnmoved(GRACE_MILLIS - 600);
          // An observer that has lacked its lease adds a head start.
          run.expectMovedAfter(800);
          run.cluster.runMillis(6_000);
        });
  }

  @Test
  void noObserverNamesTheOldOwnerAfterTheSuccessorHasClaimed() {
    simulate(
        3,
        run -> {
          ServiceIp ip = run.cluster.ips.getFirst();
          run.cluster.afterStep =
              run.cluster.afterStep.andThen(
                  (_, _) -> assertThat(run.cluster.segment.given(ip)).hasSizeLessThan(2));
          run.cluster.pause(run.victim, 5_000);
          run.expectUnmoved(1_000);
          if (run.random.nextBoolean()) {
            run.cluster.faults.cut(run.victim);
            run.expectMovedAfter(230);
          } else {
            run.expectServed(GRACE_MILLIS - 1_100);
            run.expectMovedAfter(250);
          }
        });
  }

  @Test
  void aPowerCutTakesOneTimeoutAlsoDuringAStall() {
    simulate(
        3,
        run -> {
          run.cluster.pause(run.victim, 5_000);
          run.expectUnmoved(run.random.nextBoolean() ? 0 : run.random.nextLong(2_000));
          run.cluster.faults.cut(run.victim);
          run.expectMovedAfter(230);
        });
  }

  @Test
  void aPowerCutOfAStarvedNodeTakesOneTimeout() {
    simulate(
        3,
        run -> {
          run.cluster.kernels.filtering.clear();
          for (int i = 0; i < 5; i++) {
            run.cluster.pause(run.victim, 300);
            run.expectUnmoved(400);
          }
          assertThat(run.cluster.nodes.get(run.victim).detector.isStrained()).isTrue();
          run.cluster.faults.cut(run.victim);
          run.expectMovedAfter(230);
        });
  }

  @Test
  void aStalledCoordinatorObserverOrSuccessorDoesNotHoldUpAFailover() {
    Consumer<Run> history =
        run -> {
          run.cluster.pause(run.peer, 2_900);
          run.expectUnmoved(run.random.nextLong(500));
          run.cluster.faults.cut(run.victim);
          run.expectMovedAfter(1_000);
        };
    simulate(3, history);
    // The stalled successor wins the IP, and its eviction leaves no quorum.
    PlacedCluster.run(23, 3, it -> history.accept(new Run(it)));
  }

  @Test
  void aStalledNodeWhoseServiceLinkFailsLosesItsIps() {
    Consumer<Run> history =
        run -> {
          run.cluster.pause(run.victim, 2_900);
          run.expectUnmoved(500);
          run.cluster.network.path(run.victim, ServiceNetwork.Path.DEAD);
          run.expectMovedAfter(250);
        };
    simulate(3, history);
    // The successor gets the view before its own last probe has timed out.
    PlacedCluster.run(655643728, 3, it -> history.accept(new Run(it)));
  }

  /** The host of a crashed speaker answers, so the crash looks like a stall after one timeout. */
  @Test
  void aCrashedOwnerGetsNoGraceWhenItsViewIsLate() {
    simulate(
        2,
        0,
        run -> {
          Cluster cluster = run.cluster;
          cluster.nodes.forEach(node -> cluster.keepingViews.add(node.index));
          cluster.kill(run.victim);
          cluster.runMillis(run.random.nextLong(150, 500));
          cluster.resumeViews();
          run.expectMovedAfter(250);
        });
  }

  @Test
  void onlyTheSuccessorAnswersForACrashedOwnerWhileTheViewIsLate() {
    simulate(
        4,
        0,
        run -> {
          Cluster cluster = run.cluster;
          cluster.nodes.forEach(node -> cluster.keepingViews.add(node.index));
          cluster.kill(run.victim);
          cluster.runMillis(400);
          ServiceIp ip = cluster.ips.getFirst();
          assertThat(cluster.nodes.stream().filter(it -> it.alive && it.proxied.containsKey(ip)))
              .hasSize(1);
          cluster.resumeViews();
        });
  }

  @Test
  void anOwnerThatSleepsThroughAViewKeepsItsIps() {
    simulate(
        4,
        run -> {
          List<MemberId> view = Objects.requireNonNull(run.cluster.nodes.getFirst().view).members();
          SimNode leaver = Objects.requireNonNull(run.cluster.node(view.getLast()));
          SimNode sleeper = Objects.requireNonNull(run.cluster.node(view.get(1)));
          run.cluster.step(leaver, new Event.RestartRequested());
          run.expectUnmoved(50);
          run.cluster.pause(sleeper.index, 1_500);
          // Two of four are no quorum.
          run.owners
              .keySet()
              .removeIf(ip -> run.placed.size == 4 && ip.equals(run.cluster.uniqueIp));
          run.expectUnmoved(3_000);
          run.expectServed(50);
        });
  }

  @Test
  void newClientsOfARestartingNodeAreServedWhileItsProxyIsStalled() {
    simulate(
        3,
        run -> {
          Cluster cluster = run.cluster;
          ServiceIp ip = cluster.ips.getFirst();
          run.owners.keySet().retainAll(Set.of(ip));
          cluster.step(cluster.nodes.get(run.victim), new Event.RestartRequested());
          run.expectUnmoved(500);
          SimNode proxy =
              cluster.nodes.stream()
                  .filter(it -> it.proxied.containsKey(ip))
                  .findFirst()
                  .orElseThrow();
          cluster.pause(proxy.index, 2_500);
          run.expectUnmoved(300);
          // Beside a unique service, a speaker whose only observer is stalled has no lease.
          run.expect(2_150, cluster.configuration.unique && run.placed.size == 3 ? 0 : 1);
          run.expectUnmoved(300);
          assertThat(cluster.nodes)
              .filteredOn(it -> it.proxied.containsKey(ip))
              .containsExactly(proxy);
          run.placed.start(run.victim);
          run.expectUnmoved(3_000);
        });
  }

  @Test
  void theShortestGraceOfAllMembersApplies() {
    simulate(
        2,
        run -> {
          for (long nanos : List.of(1_000_000_000L, 0L, 8_000_000_000L)) {
            run.cluster.step(run.cluster.nodes.get(run.peer), new Event.StallConfigured(nanos));
            run.expectServed(50);
            assertThat(run.cluster.nodes)
                .extracting(node -> node.speaker.diagnosis().stalls().graceNanos())
                .containsOnly(Math.min(nanos, run.cluster.stallNanos));
            assertThat(run.stallsSeenBy(run.victim).obstacle())
                .isEqualTo(
                    nanos > 0 ? "" : "detection.stallGrace is off on " + SimNode.nameOf(run.peer));
          }
        });
  }

  @Test
  void theStatusShowsNoGraceForAHostThatItsObserversCannotProbe() {
    assertThat(
            Histories.firstFailure(
                4, seed -> PlacedCluster.run(seed, 2, StallSimTest::dropEchoRequestsToFirstNode)))
        .isEmpty();
  }

  private static void dropEchoRequestsToFirstNode(PlacedCluster placed) {
    Cluster cluster = placed.cluster;
    cluster.stallNanos = GRACE_MILLIS * 1_000_000;
    cluster.network.separate = true;
    cluster.kernels.filtering.add(0);
    placed.startAll();
    Supplier<List<Long>> graces =
        () ->
            cluster.nodes.stream()
                .map(node -> node.speaker.diagnosis().stalls().effectiveNanos() / 1_000_000)
                .toList();
    cluster.runMillis(2_000);
    assertThat(graces.get()).as("ARP is enough").containsOnly(GRACE_MILLIS);

    cluster.link(cluster.nodes.getFirst(), false);
    cluster.runMillis(500);
    assertThat(graces.get().getFirst()).isZero();
    assertThat(graces.get().subList(1, placed.size)).containsOnly(GRACE_MILLIS);
    assertThat(cluster.nodes.getFirst().speaker.diagnosis().stalls().obstacle())
        .startsWith("neither ICMP echo nor ARP reaches this host from n2");

    cluster.kernels.filtering.clear();
    cluster.runMillis(1_200);
    assertThat(graces.get()).containsOnly(GRACE_MILLIS);
  }

  @Test
  void anObserverLeavesItsOwnPauseOutOfAStall() {
    // One of a pair may lack its lease after the pause, and then ends the other's grace.
    simulate(
        3,
        run -> {
          run.cluster.pause(run.peer, 1_500);
          run.cluster.pause(run.victim, 2_000);
          run.expectUnmoved(2_300);
          assertThat(run.lastStallSeenBy(run.peer).millis(0)).isBetween(450L, 700L);
        });
  }

  @Test
  void aRestartedSpeakerThatIsSlowToReplyStaysInTheView() {
    simulate(
        3,
        run -> {
          long millis = run.random.nextLong(1_000, 2_500);
          run.rejoinSlowly(run.victim, millis);
          var joined = Objects.requireNonNull(run.cluster.nodes.get(run.peer).view);
          run.expectServed(millis - 55);
          // The proxy stops before the owner answers again.
          run.expectUnmoved(100);
          run.expectServed(3_000);
          assertThat(run.cluster.nodes).allMatch(each -> joined.equals(each.view));
        });
  }

  @Test
  void aJoinerThatNeverRepliesIsEvictedAfterTheGrace() {
    simulate(
        3,
        run -> {
          run.rejoinSlowly(run.victim, 5_000);
          run.expectUnmoved(GRACE_MILLIS + 300);
          var view = Objects.requireNonNull(run.cluster.nodes.get(run.peer).view);
          assertThat(view.members()).hasSize(run.placed.size - 1);
        });
  }

  @Test
  void aSlowJoinerDoesNotHoldUpAFailover() {
    simulate(
        4,
        run -> {
          run.rejoinSlowly(run.peer, 2_900);
          run.cluster.runMillis(run.random.nextLong(1_000));
          run.cluster.faults.cut(run.victim);
          run.expectMovedAfter(550);
        });
  }

  @Test
  void clientsAreNeverGivenTwoHostsForAUniqueIp() {
    simulate(
        2,
        run -> {
          run.cluster.configuration.unique = true;
          run.cluster.nodes.forEach(node -> run.placed.reload(node.index));
          for (int faults = 0; faults < 6; faults++) {
            int node = run.random.nextInt(run.placed.size);
            switch (run.random.nextInt(6)) {
              case 0, 1 -> run.cluster.pause(node, run.random.nextLong(100, 4_000));
              case 2 -> run.cluster.faults.cut(node);
              case 3 -> run.cluster.faults.part(node, 1);
              case 4 ->
                  run.placed.setHealth(
                      node, run.placed.oneOf(ServiceHealth.DEMOTED, ServiceHealth.HEALTHY));
              default -> run.cluster.faults.heal();
            }
            for (long left = run.random.nextLong(2_000); left > 0; left--) {
              run.cluster.runMillis(1);
              assertThat(run.cluster.segment.given(run.cluster.uniqueIp)).hasSizeLessThan(2);
            }
          }
          run.cluster.faults.heal();
          run.cluster.runMillis(10_000);
          run.placed.agreedOwners();
        });
  }

  @Test
  void aStalledOwnerThatAnotherMoveEvictsKeepsItsNewClients() {
    simulate(
        3,
        run -> {
          run.cluster.pause(run.victim, 2_700);
          run.cluster.runMillis(100);
          // All but one peer stop being candidates, so some IP is likely to need the stalled node.
          run.cluster.nodes.stream()
              .filter(node -> node.index != run.victim && node.index != run.peer)
              .forEach(node -> run.cluster.drain(node.index, true));
          run.cluster.runMillis(1_500);
          assertThat(run.cluster.segment.given(run.cluster.ips.getFirst()))
              .containsExactly(run.cluster.segment.macOf(run.victim));
        });
  }

  private static void simulate(int sizeMin, Consumer<Run> history) {
    simulate(sizeMin, RESTART_GRACE_NANOS, history);
  }

  private static void simulate(int sizeMin, long restartGraceNanos, Consumer<Run> history) {
    int count = Seeds.share(60);
    Consumer<PlacedCluster> started = it -> history.accept(new Run(it, restartGraceNanos));
    assertThat(Histories.firstFailure(count, seed -> PlacedCluster.run(seed, sizeMin, started)))
        .isEmpty();
  }

  /** A settled cluster. In some histories a firewall drops all echo requests. */
  private static final class Run {
    final PlacedCluster placed;
    final Cluster cluster;
    final SplittableRandom random;
    final SortedMap<ServiceIp, String> owners;
    final int victim;
    final int peer;

    Run(PlacedCluster placed) {
      this(placed, RESTART_GRACE_NANOS);
    }

    Run(PlacedCluster placed, long restartGraceNanos) {
      this.placed = placed;
      cluster = placed.cluster;
      random = placed.random;
      cluster.stallNanos = GRACE_MILLIS * 1_000_000;
      cluster.graceNanos = restartGraceNanos;
      cluster.configuration.unique = random.nextBoolean();
      cluster.configuration.addresses = Map.of("web", AddressMode.OWNER, "lock", AddressMode.OWNER);
      if (random.nextInt(4) == 0) {
        cluster.nodes.forEach(node -> cluster.kernels.filtering.add(node.index));
      }
      placed.startAll();
      cluster.runMillis(PlacedCluster.DELAY.toMillis() + random.nextLong(50));
      owners = placed.agreedOwners();
      victim = indexOf(placed.answering(cluster.ips.getFirst()).getFirst());
      peer = (victim + random.nextInt(1, placed.size)) % placed.size;
    }

    private static int indexOf(String node) {
      return Integer.parseInt(node.substring(1)) - 1;
    }

    StallStatus stallsSeenBy(int node) {
      return cluster.nodes.get(node).speaker.diagnosis().stalls();
    }

    StallStatus.Entry lastStallSeenBy(int node) {
      return stallsSeenBy(node).latest().getFirst();
    }

    /** Restarts a speaker, which falls silent as it joins. */
    void rejoinSlowly(int node, long millis) {
      cluster.kernels.filtering.clear();
      cluster.step(cluster.nodes.get(node), new Event.RestartRequested());
      expectUnmoved(1_000);
      cluster.groups.joinPauseMillis = _ -> millis;
      placed.start(node);
      expectUnmoved(50);
    }

    void expectUnmoved(long millis) {
      expect(millis, 0);
    }

    void expectServed(long millis) {
      expect(millis, 1);
    }

    private void expect(long millis, int answersMin) {
      for (long left = millis; left > 0; left -= 5) {
        cluster.runMillis(5);
        owners.forEach(
            (ip, owner) -> {
              Set<String> given = cluster.segment.given(ip);
              if (given.size() < answersMin
                  || !Set.of(cluster.segment.macOf(indexOf(owner))).containsAll(given)) {
                throw new AssertionError(ip + " of " + owner + " is answered with " + given);
              }
              if (!cluster.nodes.stream()
                  .allMatch(
                      node -> cluster.addresses.has(node.index, ip) == node.name.equals(owner))) {
                throw new AssertionError(ip + " is not on " + owner + " alone");
              }
            });
      }
    }

    void expectMovedAfter(long millis) {
      cluster.runMillis(millis);
      ServiceIp ip = cluster.ips.getFirst();
      assertThat(placed.answering(ip)).hasSize(1).doesNotContain(SimNode.nameOf(victim));
      assertThat(cluster.segment.given(ip)).hasSize(1);
    }
  }
}
