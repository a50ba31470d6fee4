package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.CheckVerdict.State;
import dev.starling.core.health.Penalty;
import dev.starling.core.health.PrivateText;
import dev.starling.histories.script.Script;
import dev.starling.speaker.apps.health.CheckState;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.node.ApplicationStatus.Check;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the verdict says that no node can serve. n1 owns db at first, and both hosts route web. */
class ServiceDownSimTest {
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
      new MixedPlayer(Script.parse("outage", SCRIPT), MixedSettings.BOTH, 1, new MixedExcuses());
  private final MixedHost n1 = player.hosts.getFirst();
  private final MixedHost n2 = player.hosts.getLast();

  @BeforeEach
  void start() {
    player.run(() -> player.cluster.runMillis(60_000));
  }

  @Test
  void anApplicationThatIsDeadEverywhereIsCriticalUntilOneReturns() {
    n2.setSick(true);
    assertNeverCritical();
    n1.setSick(true);
    assertOutage();
    n2.setSick(false);
    player.cluster.runMillis(10_000);
    assertNeverCritical();
  }

  @Test
  void aFailoverIsNoOutage() {
    n1.setSick(true);
    assertNeverCritical();
  }

  @Test
  void aDrainedHostDoesNotServe() {
    n2.drained = true;
    n2.save();
    n1.setSick(true);
    assertOutage();
  }

  @Test
  void minorChecksAreCriticalOnlyWithTheFullWeight() {
    n1.setSick(true);
    n2.setSick(true);
    assertOutage();
    Check minor = check(State.FAILING, 128);
    assertThat(level(List.of(minor), List.of(minor))).isEqualTo("warning");
    assertThat(level(List.of(minor, minor), List.of(minor, minor))).isEqualTo("critical");
  }

  @Test
  void aCheckWithoutAResultIsNoOutage() {
    n1.setSick(true);
    n2.setSick(true);
    assertOutage();
    List<Check> failing = List.of(check(State.FAILING, 255));
    List<Check> untested = List.of(check(State.UNTESTED, 255));
    assertThat(level(failing, untested)).isEqualTo("warning");
    assertThat(level(untested, failing)).isEqualTo("warning");
  }

  private void assertOutage() {
    player.cluster.runMillis(10_000);
    for (Verdict verdict : verdicts()) {
      assertThat(verdict.level()).isEqualTo("critical");
      assertThat(verdict.summary()).startsWith("No node can serve db and web. ");
      assertThat(verdict.findings().getFirst().cause()).isEqualTo("service_down");
    }
  }

  private void assertNeverCritical() {
    for (int i = 0; i < 100; i++) {
      assertThat(verdicts()).extracting(Verdict::level).containsOnly("warning");
      player.cluster.runMillis(i < 50 ? 1 : 200);
    }
  }

  private List<Verdict> verdicts() {
    List<Verdicts.Member> both = List.of(n1.report(), n2.report());
    return both.stream().map(each -> Verdicts.of(each, both)).toList();
  }

  /** Returns the level if the hosts report these checks. */
  private String level(List<Check> first, List<Check> second) {
    List<Verdicts.Member> both = List.of(with(n1, first), with(n2, second));
    return Verdicts.of(both.getFirst(), both).level();
  }

  private static Verdicts.Member with(MixedHost host, List<Check> checks) {
    Verdicts.Member real = host.report();
    return new Verdicts.Member(real.election(), real.config(), real.problems(), real.bgp(), checks);
  }

  private static Check check(State state, int weight) {
    var verdict = new dev.starling.core.health.CheckVerdict(state, 0);
    return new CheckState(verdict, 0, 0, 0, 0, PrivateText.NONE, 0)
        .report("db", "tcp", new Penalty(weight), false, 0);
  }
}
