package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.histories.seeds.Seeds;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a unique IP gets, and what a member sends, in clusters with Kubernetes' defaults. */
@Tag("exhaustive")
class LargeClusterSimTest {
  private static final int SEEDS = Seeds.scaled(1);
  private static final long GRACE_NANOS = 10_000_000_000L;

  @Test
  void aPowerCutCostsOneTimeout() {
    each(12, large -> assertThat(powerCutMillis(large)).isBetween(1L, 215L));
  }

  @Test
  void aCrashCostsOneTimeout() {
    each(
        12,
        large -> {
          large.start();
          large.cluster.kill(large.owner().index);
          large.cluster.runMillis(600);
          assertThat(large.answering()).hasSize(1);
          assertThat(large.unansweredMillis()).isLessThan(215);
        });
  }

  @Test
  void anOwnerThatIsEvictedEarlyKeepsTheIpUntilItsLeaseEnds() {
    each(
        12,
        large -> {
          large.start();
          SimNode owner = large.owner();
          large.cutOff(Set.of(owner.index));
          large.cluster.evictEarly(owner);
          large.cluster.runMillis(50);
          assertThat(large.owner()).isSameAs(owner);
          large.cluster.runMillis(170);
          assertThat(large.owner()).isNotSameAs(owner);
        });
  }

  @Test
  void aRestartMovesNoUniqueIp() {
    each(
        8,
        large -> {
          large.cluster.graceNanos = GRACE_NANOS;
          large.start();
          SimNode owner = large.owner();
          large.restart(owner);
          large.cluster.runMillis(600);
          assertThat(large.holders()).hasSize(1);
          assertThat(large.answering()).isEmpty();
          large.cluster.start(owner.index);
          large.cluster.runMillis(1_000);
          assertThat(large.holders()).isEmpty();
          assertThat(large.owner().index).isEqualTo(owner.index);
        });
  }

  @Test
  void aHolderThatIsCutOffWithItsObserversStopsBeforeTheMajorityClaims() {
    each(
        14,
        large -> {
          large.cluster.graceNanos = GRACE_NANOS;
          large.start();
          SimNode owner = large.owner();
          large.restart(owner);
          large.cluster.runMillis(600);
          Set<Integer> island = large.island(large.holders().getFirst(), 0);
          island.add(owner.index);
          large.cutOff(island);
          large.cluster.keepingViews.addAll(island);
          large.cluster.runMillis(4_000);
          assertThat(large.holders()).isEmpty();
          assertThat(large.owner().index).isNotIn(island);
        });
  }

  @Test
  void fiveNodesRelayNothing() {
    var large = new LargeCluster(5, 1);
    assertThat(powerCutMillis(large)).isLessThan(215);
    assertThat(large.cluster.relays).isZero();
  }

  @Test
  void theMajorityTakesOverFromAnOwnerThatIsCutOffWithItsObservers() {
    each(14, large -> assertThat(partitionMillis(large)).isLessThan(4_000));
  }

  @Test
  void withoutTheQuorumLeaseThatPartitionGivesTwoOwners() {
    var large = new LargeCluster(14, 0);
    large.cluster.sabotage = Sabotage.NO_QUORUM_LEASE;
    assertThatThrownBy(() -> partitionMillis(large))
        .hasMessageContaining(Sabotage.NO_QUORUM_LEASE.symptom);
  }

  @Test
  void anOwnerKeepsAnsweringWhileOthersFailAndReturn() {
    Consumer<LargeCluster> history =
        large -> {
          large.start();
          SimNode owner = large.owner();
          int neighbour = large.observersOf(owner).iterator().next();
          int other = bystander(large, owner, neighbour);
          large.cutPower(neighbour);
          large.cluster.pause(other, 800);
          large.cluster.runMillis(2_500);
          assertThat(large.owner()).isSameAs(owner);
          assertThat(large.unansweredMillis()).isZero();
        };
    each(12, history);
    // The peers' descriptions overtake the merged view.
    new LargeCluster(12, 623_175_787).play(history);
  }

  @Test
  void aReturningOwnerLeavesNoGapWhileANodeIsMissing() {
    each(
        12,
        large -> {
          large.start();
          SimNode owner = large.owner();
          large.cutPower(bystander(large, owner, -1));
          large.cluster.runMillis(500);
          large.replace(owner.index);
          large.cluster.runMillis(3_000);
          assertThat(large.owner().index).isEqualTo(owner.index);
          assertThat(large.unansweredMillis()).isLessThan(10);
        });
  }

  @Test
  @Tag("long")
  void manyNodes() {
    int size = Integer.getInteger("members", 80);
    var large = new LargeCluster(size, 1);
    long powerCut = powerCutMillis(large);
    double datagrams = datagramsPerSecond(large);
    long partition = partitionMillis(new LargeCluster(size, 2));

    System.out.printf(
        Locale.ROOT,
        "MEASURED %d nodes: %.0f datagrams a second; power cut %d ms, partition %d ms%n",
        size,
        datagrams,
        powerCut,
        partition);
    assertThat(datagrams).isLessThan(90);
    assertThat(powerCut).isLessThan(215);
    assertThat(partition).isLessThan(5_000);
  }

  private static long powerCutMillis(LargeCluster large) {
    large.start();
    large.cutPower(large.owner().index);
    large.cluster.runMillis(600);
    assertThat(large.answering()).hasSize(1);
    return large.unansweredMillis();
  }

  /** Returns how long it takes until a node of the majority answers. */
  private static long partitionMillis(LargeCluster large) {
    large.start();
    Set<Integer> island = large.island(large.owner(), 0);
    large.cutOff(island);
    large.cluster.keepingViews.addAll(island);
    long millis = 0;
    while (millis < 10_000 && large.answering().stream().allMatch(n -> island.contains(n.index))) {
      large.cluster.runMillis(10);
      millis += 10;
    }
    return millis;
  }

  private static double datagramsPerSecond(LargeCluster large) {
    long before = large.cluster.signals;
    large.cluster.runMillis(1_000);
    return (double) (large.cluster.signals - before) / large.size;
  }

  /** Returns a node that is neither the owner, nor one of its observers, nor {@code taken}. */
  private static int bystander(LargeCluster large, SimNode owner, int taken) {
    Set<Integer> near = large.island(owner, 0);
    return IntStream.range(0, large.size)
        .filter(index -> index != taken && !near.contains(index))
        .findFirst()
        .orElseThrow();
  }

  private static void each(int size, Consumer<LargeCluster> history) {
    assertThat(Histories.firstFailure(SEEDS, seed -> new LargeCluster(size, seed).play(history)))
        .isEmpty();
  }
}
