package dev.starling.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.health.CheckVerdict.State;
import dev.starling.core.health.ExclusionCause;
import dev.starling.core.health.HealthRange;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.PrivateText;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.histories.script.Script;
import dev.starling.settings.Configs;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.apps.health.CheckState;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.cluster.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The service "extra" has a role check and prefers n2. At first n1 is its primary. */
class FollowedPrimarySimTest {
  private static final String SERVICE = "extra";
  private static final State PRIMARY = State.PASSING;
  private static final State REPLICA = State.REPLICA;
  private static final State UNKNOWN = State.FAILING;
  private static final Penalty EXCLUDED = Penalty.of(ServiceHealth.EXCLUDED, 0);
  private static final long LAG_NANOS = 4_000_000_000L;
  private static final String SCRIPT =
      """
      hosts 2
      options no-damping
      pace exact
      simulate one-service
      """;

  private final MixedPlayer player =
      new MixedPlayer(Script.parse("role", SCRIPT), MixedSettings.BOTH, 1, new MixedExcuses());
  private final MixedHost n1 = player.hosts.getFirst();
  private final MixedHost n2 = player.hosts.getLast();
  private final Map<MixedHost, State> roles = new HashMap<>();

  @BeforeEach
  void start() {
    player.run(() -> player.cluster.runMillis(60_000));
    configure("");
    report(n1, PRIMARY);
    report(n2, REPLICA);
    assertThat(settledOwner()).isEqualTo("n1");
  }

  @Test
  void anOldPrimaryThatBootsInItsLastRoleGetsNothing() {
    n2.cutPower();
    player.cluster.runMillis(10_000);
    report(n2, PRIMARY);
    player.cluster.faults.heal();
    n2.start();

    assertThat(ownersDuring(60_000)).containsExactly("n1");
    assertThat(causes()).contains("several_primaries");
  }

  @Test
  void theServicesOwnFailbackReturnsTheIp() {
    configure(", failback: 5s");
    report(n2, PRIMARY);

    assertThat(settledOwner()).isEqualTo("n2");
  }

  @Test
  void theTopLevelFailbackDoesNotApply() {
    String file = ServiceFiles.text(ServiceFiles.web("checks: [{exec: [is-primary], role: true}]"));
    PlacementRules rules =
        FilePlan.of(Configs.extended(file + "failback: 5s\n"), Peering.NONE).placement();

    assertThat(rules.failback("web")).isEqualTo(Preference.NEVER);
  }

  @Test
  void aMinorCheckGivesTheIpToNoSecondPrimary() {
    report(n1, PRIMARY, Penalty.of(ServiceHealth.DEMOTED, 15));
    report(n2, PRIMARY);

    assertThat(ownersDuring(20_000)).containsExactly("n1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOwnerOfUnknownRoleKeepsTheIpAndTheVerdictSaysSo(boolean onBothHosts) {
    report(n1, UNKNOWN);
    report(n2, onBothHosts ? UNKNOWN : REPLICA);

    assertThat(ownersDuring(60_000)).containsExactly("n1");
    assertThat(verdict().level()).isEqualTo("critical");
    assertThat(verdict().findings())
        .extracting(Verdict.Finding::message)
        .contains(
            "No node is known to serve extra.",
            "No member is known to be the primary of extra."
                + " The role check fails on n1, which keeps the IP.");

    report(n2, REPLICA);
    report(n1, PRIMARY);
    assertThat(ownersDuring(20_000)).containsExactly("n1");
    assertThat(causes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theIpLeavesAnUnknownRoleForAHostThatPasses(boolean anotherCheckFailsThere) {
    report(n1, UNKNOWN);
    player.cluster.runMillis(10_000);
    report(n2, PRIMARY, anotherCheckFailsThere ? new Penalty(255) : Penalty.NONE);
    player.cluster.runMillis(1_000);

    assertThat(ownersDuring(20_000)).containsExactly("n2");
  }

  @Test
  void aFormerOwnerOfUnknownRoleNeverGetsTheIpBack() {
    report(n1, UNKNOWN);
    report(n2, PRIMARY);
    assertThat(settledOwner()).isEqualTo("n2");

    report(n2, UNKNOWN);
    assertThat(ownersDuring(20_000)).containsExactly("n2");
    report(n2, REPLICA);
    assertThat(ownersDuring(20_000)).doesNotContain("n1").contains("");
  }

  @Test
  void anOwnerThatHasSaidReplicaKeepsNothing() {
    report(n1, REPLICA);
    report(n1, UNKNOWN);

    assertThat(settledOwner()).isEmpty();
  }

  @Test
  void anotherCheckStillExcludesAnOwnerOfUnknownRole() {
    report(n1, UNKNOWN, EXCLUDED);

    assertThat(settledOwner()).isEmpty();
  }

  @Test
  void aDrainEndsTheKeeping() {
    report(n1, UNKNOWN);
    for (boolean drained : List.of(true, false)) {
      n1.drained = drained;
      n1.save();
      assertThat(settledOwner()).isEmpty();
    }
  }

  @Test
  void aRestartOfTheSpeakerKeepsTheIp() {
    report(n1, UNKNOWN);
    player.cluster.runMillis(5_000);
    n1.restart();
    player.cluster.runMillis(2_000);
    n1.start();

    assertThat(settledOwner()).isEqualTo("n1");
  }

  @Test
  void anOwnerThatReturnsAfterItsGraceKeepsNothing() {
    report(n1, UNKNOWN);
    n1.cutPower();
    player.cluster.runMillis(MixedSettings.GRACE_MILLIS + 1_000);
    player.cluster.faults.heal();
    n1.start();
    player.cluster.runMillis(1_000);

    assertThat(ownersDuring(30_000)).as(player.cluster::story).containsExactly("");
  }

  private void configure(String more) {
    for (MixedHost host : player.hosts) {
      host.hasExtraIp = true;
      host.extraSettings = ", prefer: [n2], checks: [{exec: [is-primary], role: true}]" + more;
      host.save();
    }
    player.cluster.runMillis(10_000);
  }

  private void report(MixedHost host, State role) {
    report(host, role, Penalty.NONE);
  }

  /** Reports the role check, and a second one that fails unless it has no penalty. */
  private void report(MixedHost host, State role, Penalty other) {
    roles.put(host, role);
    Penalty sum = HealthRange.HEALTHY.with(role, EXCLUDED).with(State.FAILING, other).worst();
    ExclusionCause cause =
        ExclusionCause.NONE.with(role, EXCLUDED, true).with(State.FAILING, other, false);
    boolean unknown = cause == ExclusionCause.UNKNOWN_ROLE;
    host.giveResult(
        new Event.HealthChanged(SERVICE, sum.health(), sum.weight(), -1, LAG_NANOS, unknown));
  }

  private String settledOwner() {
    player.cluster.runMillis(20_000);
    Set<String> owners = ownersDuring(10_000);
    assertThat(owners).hasSize(1);
    return owners.iterator().next();
  }

  /** Returns each owner in n1's view, and an empty name for a time without one. */
  private Set<String> ownersDuring(long millis) {
    Set<String> owners = new TreeSet<>();
    for (long passed = 0; passed < millis; passed += 10) {
      player.cluster.runMillis(10);
      var known = requireNonNull(n1.node().speaker.owners());
      owners.add(known.byIp().getOrDefault(MixedSettings.EXTRA, ""));
    }
    return owners;
  }

  private List<String> causes() {
    return verdict().findings().stream().map(Verdict.Finding::cause).toList();
  }

  private Verdict verdict() {
    List<Verdicts.Member> members = List.of(member(n1), member(n2));
    return Verdicts.of(members.getFirst(), members);
  }

  private Verdicts.Member member(MixedHost host) {
    var role = new dev.starling.core.health.CheckVerdict(requireNonNull(roles.get(host)), 0);
    var check =
        new CheckState(role, 0, 0, 0, 0, PrivateText.NONE, 0)
            .report(SERVICE, "role", EXCLUDED, true, 0);
    Verdicts.Member real = host.report();
    return new Verdicts.Member(
        real.election(), real.config(), real.problems(), real.bgp(), List.of(check));
  }
}
