package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.histories.script.Script;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.cluster.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n1 owns db, is paused for two minutes, and then loses its application. */
class PauseSimTest {
  private static final String SCRIPT =
      """
      hosts 2
      options no-damping
      prefer n1 n2
      web-failback 0s
      pace exact
      simulate one-service bgp
      """;

  private final MixedPlayer player =
      new MixedPlayer(Script.parse("pause", SCRIPT), MixedSettings.BOTH, 1, new MixedExcuses());
  private final MixedHost n1 = player.hosts.getFirst();
  private final MixedHost n2 = player.hosts.getLast();
  private long endNanos;

  @BeforeEach
  void pauseAndStopTheApplication() {
    player.run(() -> player.cluster.runMillis(60_000));
    endNanos = player.cluster.nowNanos() + Duration.ofMinutes(2).toNanos();
    pause(n1, endNanos);
    n1.setSick(true);
    player.cluster.runMillis(30_000);
    assertThat(n2.promotions).isZero();
  }

  @Test
  void theServiceStaysUntilTheEndAndTheVerdictShowsIt() {
    player.cluster.runMillis(89_000);
    assertThat(n2.promotions).isZero();
    assertThat(causes()).contains("service_paused");

    player.cluster.runMillis(10_000);
    assertThat(List.of(n1.promoted, n2.promoted)).containsExactly(false, true);
    assertThat(causes()).doesNotContain("service_paused");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResumeMovesTheServiceOnlyIfItStillFails(boolean fails) {
    n1.setSick(fails);
    player.cluster.runMillis(1_000);
    pause(n1, player.cluster.nowNanos());
    player.cluster.runMillis(20_000);

    assertThat(List.of(n1.promoted, n2.promoted)).containsExactly(!fails, fails);
  }

  @Test
  void aDeadHostStillFailsOver() {
    n1.cutPower();
    player.cluster.runMillis(10_000);

    assertThat(n2.promoted).isTrue();
  }

  @Test
  void theNextSpeakerKeepsThePause() {
    n1.restart();
    player.cluster.runMillis(2_000);
    n1.start();
    pause(n1, endNanos);
    player.cluster.runMillis(60_000);

    assertThat(n2.promotions).isZero();
    assertThat(causes()).contains("service_paused");
  }

  @Test
  void aPauseEndsWithAMoveAndBringsNothingBack() {
    n1.drained = true;
    n1.save();
    player.cluster.runMillis(15_000);
    n1.drained = false;
    n1.save();
    // As after a start with a stored pause.
    pause(n1, endNanos);
    int promotions = n1.promotions;
    player.cluster.runMillis(60_000);

    assertThat(n2.promoted).isTrue();
    assertThat(n1.promotions).isEqualTo(promotions);
    assertThat(causes()).doesNotContain("service_paused");
  }

  private void pause(MixedHost host, long untilNanos) {
    player.cluster.step(host.node(), new Event.Paused("db", untilNanos, "noon"));
  }

  private List<String> causes() {
    List<Verdicts.Member> both = List.of(n1.report(), n2.report());
    return Verdicts.of(both.getLast(), both).findings().stream()
        .map(Verdict.Finding::cause)
        .toList();
  }
}
