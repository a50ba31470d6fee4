package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.health.CheckResult;
import dev.starling.core.health.HealthRange;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.PrivateText;
import dev.starling.core.health.Thresholds;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.histories.script.Script;
import dev.starling.speaker.apps.health.CheckState;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.node.ApplicationStatus.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The owner of db and the verdict, for the results of a role check on n1 and n2. */
class RoleCheckSimTest {
  private static final CheckResult PRIMARY = CheckResult.PASSED;
  private static final CheckResult REPLICA = CheckResult.REPLICA;
  private static final CheckResult DEAD = CheckResult.down("refused");
  private static final Penalty EXCLUDED = Penalty.of(ServiceHealth.EXCLUDED, 0);
  private static final String SCRIPT =
      """
      hosts 2
      options no-damping
      prefer n1 n2
      pace exact
      simulate one-service bgp
      """;

  private final MixedPlayer player =
      new MixedPlayer(Script.parse("role", SCRIPT), MixedSettings.BOTH, 1, new MixedExcuses());

  @BeforeEach
  void start() {
    player.run(() -> player.cluster.runMillis(60_000));
  }

  @Test
  void theIpFollowsThePrimaryAndAReplicaIsNoWarning() {
    assertThat(verdict(PRIMARY, REPLICA).findings()).isEmpty();
    assertThat(owner()).isEqualTo("n1");
    assertThat(verdict(REPLICA, PRIMARY).findings()).isEmpty();
    assertThat(owner()).isEqualTo("n2");
  }

  @Test
  void aDeadReplicaIsAWarning() {
    Verdict verdict = verdict(PRIMARY, DEAD);

    assertThat(verdict.level()).isEqualTo("warning");
    assertThat(verdict.findings())
        .extracting(Verdict.Finding::cause)
        .containsExactly("check_failing");
  }

  @Test
  void noPrimaryIsCriticalAndNoReplicaGetsTheIp() {
    Verdict verdict = verdict(REPLICA, REPLICA);

    assertThat(verdict.level()).isEqualTo("critical");
    assertThat(verdict.findings()).extracting(Verdict.Finding::cause).contains("no_primary");
    assertThat(owner()).isEmpty();
  }

  @Test
  void twoPrimariesAreCritical() {
    Verdict verdict = verdict(PRIMARY, PRIMARY);

    assertThat(verdict.level()).isEqualTo("critical");
    assertThat(verdict.findings().getFirst().message())
        .isEqualTo("n1 and n2 each claim to be the primary of db.");
  }

  private String owner() {
    MixedHost host = player.hosts.getFirst();
    return Objects.requireNonNull(host.node().speaker.owners())
        .byIp()
        .getOrDefault(host.ips.getFirst(), "");
  }

  private Verdict verdict(CheckResult... results) {
    List<Check> checks = new ArrayList<>();
    for (MixedHost host : player.hosts) {
      var state =
          dev.starling.core.health.CheckVerdict.UNTESTED.after(
              results[host.index], Thresholds.DEFAULT);
      Penalty sum = HealthRange.HEALTHY.with(state.state(), EXCLUDED).worst();
      player.cluster.step(
          host.node(),
          new Event.HealthChanged("db", sum.health(), ServiceHealth.FULL_WEIGHT, 0, 0));
      checks.add(
          new CheckState(state, 0, 0, 0, 0, PrivateText.NONE, 0)
              .report("db", "role", EXCLUDED, true, 0));
    }
    player.cluster.runMillis(20_000);
    List<Verdicts.Member> members = new ArrayList<>();
    for (MixedHost host : player.hosts) {
      Verdicts.Member real = host.report();
      members.add(
          new Verdicts.Member(
              real.election(),
              real.config(),
              real.problems(),
              real.bgp(),
              List.of(checks.get(host.index))));
    }
    return Verdicts.of(members.getFirst(), members);
  }
}
