package dev.starling.sim;

import static dev.starling.sim.ClusterSearch.withStallGrace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.histories.seeds.Seeds;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSimTest {
  /** Few histories show this sabotage. If the scenarios change, the search finds another one. */
  private static final long NO_SUCCESSION_SEED = 542;

  @Test
  void theGuaranteesHoldInEveryHistory() {
    assertThat(Histories.firstFailure(Seeds.COUNT, seed -> Scenarios.run(seed, cluster -> {})))
        .isEmpty();
  }

  @Test
  void theGuaranteesHoldWithAStallGrace() {
    assertThat(
            Histories.firstFailure(
                Seeds.share(4),
                seed -> Scenarios.run(seed, cluster -> withStallGrace(cluster, seed))))
        .isEmpty();
  }

  @Test
  void aUniqueIpWaitsForAnOwnerThatTwoViewsInARowEvict() {
    assertThatNoException().isThrownBy(() -> Scenarios.run(655646415, _ -> {}));
  }

  @Test
  void twoSidesThatYieldToAThirdDoNotBothAnswerWhenTheyMeet() {
    assertThatNoException().isThrownBy(() -> Scenarios.run(623179207, _ -> {}));
  }

  @ParameterizedTest
  @ValueSource(longs = {655643731, 359914183})
  void aClaimJustAsAPartitionHealsYieldsToTheLargerGroup(long seed) {
    assertThatNoException().isThrownBy(() -> Scenarios.run(seed, _ -> {}));
  }

  @ParameterizedTest
  @ValueSource(longs = {906, 1946})
  void anEvictedOwnerDoesNotTakeItsPeersForStalled(long seed) {
    assertThatNoException()
        .isThrownBy(() -> Scenarios.run(seed, cluster -> withStallGrace(cluster, seed)));
  }

  @ParameterizedTest
  @EnumSource(
      value = Sabotage.class,
      names = {"NONE", "NO_QUORUM_LEASE"},
      mode = EnumSource.Mode.EXCLUDE)
  @Tag("exhaustive")
  void brokenCodeIsNoticed(Sabotage sabotage) {
    boolean noticed =
        (sabotage == Sabotage.NO_SUCCESSION && breaks(NO_SUCCESSION_SEED, sabotage))
            || LongStream.range(0, 600).parallel().anyMatch(seed -> breaks(seed, sabotage));
    assertThat(noticed).isTrue();
  }

  @Test
  void oneSeedGivesOneHistory() {
    String[] stories = new String[2];
    for (int i = 0; i < 2; i++) {
      int run = i;
      Scenarios.run(
          5, cluster -> cluster.timeline.in(8_000_000_000L, () -> stories[run] = cluster.story()));
    }
    assertThat(stories[0]).isNotEmpty().isEqualTo(stories[1]);
  }

  private static boolean breaks(long seed, Sabotage sabotage) {
    try {
      Scenarios.run(
          seed,
          cluster -> {
            cluster.sabotage = sabotage;
            switch (sabotage) {
              case ANSWER_AT_ONCE -> cluster.timing = cluster.timing.withSettle(1_000_000L);
              case NO_SUCCESSION -> cluster.timing = cluster.timing.withLease(1);
              case CONFIRM_LINKS_EARLY -> cluster.links.delayMaxNanos = 3_000_000_000L;
              default -> {}
            }
          });
      return false;
    } catch (AssertionError e) {
      return String.valueOf(e.getMessage()).contains(sabotage.symptom);
    }
  }
}
