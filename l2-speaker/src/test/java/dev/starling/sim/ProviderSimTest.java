package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.script.Kind;
import dev.starling.histories.script.Line;
import dev.starling.histories.script.Script;
import dev.starling.sim.MixedProvider.Call;
import dev.starling.sim.MixedProvider.Reply;
import dev.starling.speaker.report.overview.Verdicts;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls to a provider's API in virtual time. In each case n1 is the owner at first. */
class ProviderSimTest {
  private final MixedPlayer player = newPlayer(2, "");
  private final MixedProvider api = player.provider;
  private final Cluster cluster = player.cluster;
  private final MixedHost n1 = player.hosts.getFirst();
  private final MixedHost n2 = player.hosts.getLast();

  @BeforeEach
  void start() {
    player.hosts.forEach(host -> api.replies.put(host.name, Reply.after(100)));
    player.run(() -> cluster.runMillis(90_000));
    assertThat(api.target).isEqualTo("n1");
    api.calls.clear();
  }

  @Test
  void aPlannedMoveTakesOneCallAndLosesNoRequest() {
    api.replies.put("n2", Reply.after(8_000));
    drain(n1, true);
    serve(7_000);
    assertThat(verdictCauses(n1)).contains("provider_pending");
    assertThat(n1.report().election().status().why()).endsWith("handing over");
    serve(100_000);
    assertThat(calls()).containsExactly("n2 claim");
    assertThat(cluster.addresses.has(0, MixedProvider.IP)).isFalse();
    assertThat(n1.report().election().status().why()).endsWith("drained");
  }

  @Test
  void anOldOwnerServesThroughARestartWhileTheFailbackIsUnfinished() {
    drain(n1, true);
    serve(5_000);
    api.replies.put("n1", Reply.REFUSED);
    drain(n1, false);
    serve(5_000);
    n2.restart();
    serve(2_000);
    n2.start();
    serve(40_000);
    assertThat(api.target).isEqualTo("n2");
  }

  @Test
  void aStopWaitsForTheProviderUntilItsDeadline() {
    api.replies.put("n2", Reply.REFUSED);
    cluster.terminate(0);
    serve(34_000);
    assertThat(n1.node().alive).isTrue();
    cluster.runMillis(2_000);
    assertThat(n1.node().alive).isFalse();
    assertThat(verdictCauses(n2)).contains("ip_unannounced", "provider_unrouted");
  }

  @Test
  void thePausesDoubleUpToTwoMinutesAndEndWithTheLossOfTheIp() {
    api.replies.put("n2", Reply.REFUSED);
    drain(n1, true);
    serve(250_000);
    long first = api.calls.getFirst().nanos();
    assertThat(api.calls.stream().map(it -> (it.nanos() - first) / 1_000_000_000))
        .containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 247L);
    api.calls.clear();
    drain(n1, false);
    serve(130_000);
    assertThat(api.calls).extracting(Call::node).containsOnly("n1");
  }

  @Test
  void aCorrectedCommandRunsAtOnceAndAnotherReloadRunsNone() {
    n1.toggleExtraIp();
    serve(2_000);
    assertThat(calls()).isEmpty();
    api.replies.put("n1", Reply.REFUSED);
    n1.routeCommand = "wrong";
    n1.save();
    serve(70_000);
    api.replies.put("n1", Reply.after(100));
    n1.routeCommand = "right";
    n1.save();
    serve(500);
    assertThat(calls()).endsWith("n1 retry", "n1 reload");
    assertThat(api.isAtRest()).isTrue();
  }

  @Test
  void noRefreshRunsBesideAFormerOwnersCall() {
    api.replies.put("n2", Reply.REFUSED);
    drain(n1, true);
    serve(500);
    api.calls.clear();
    api.replies.put("n2", Reply.after(15_000));
    serve(1_500);
    drain(n1, false);
    serve(16_000);
    assertThat(calls()).containsExactly("n2 retry", "n1 claim", "n1 repeat");
  }

  @Test
  void theOwnerOverridesALateCallAndNoVerdictIsHealthyBefore() {
    overtake(Reply.after(9_000));
    assertThat(verdictCauses(n1)).containsExactly("provider_pending");
    assertThat(verdictCauses(n2)).containsExactly("provider_pending");
    serve(10_000);
    assertThat(calls()).containsExactly("n2 claim", "n1 claim", "n1 repeat");
    assertThat(api.target).isEqualTo("n1");
    assertThat(verdictCauses(n2)).isEmpty();
  }

  @Test
  void theOwnerOverridesACallThatLandsAfterItsTimeout() {
    overtake(new Reply(57_000, 30_000, "killed"));
    cluster.runMillis(53_000);
    assertThat(api.target).isEqualTo("n2");
    cluster.runMillis(3_000);
    assertThat(api.target).isEqualTo("n1");
    api.calls.clear();
    serve(130_000);
    assertThat(calls()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"heals", "dies", "restarts"})
  void theRouteReturnsFromTheOtherSideOfAPartition(String fate) {
    cluster.faults.part(1, 1);
    api.replies.put("n2", Reply.after(1_500));
    cluster.runMillis(7_000);
    assertThat(api.target).isEqualTo("n2");
    if (!fate.equals("heals")) {
      n2.cutPower();
    }
    if (!fate.equals("dies")) {
      cluster.faults.heal();
    }
    if (fate.equals("restarts")) {
      n2.start();
    }
    api.calls.clear();
    cluster.runMillis(5_000);
    assertThat(api.target).isEqualTo("n1");
    assertThat(calls().getFirst().equals("n1 refresh")).isEqualTo(fate.equals("dies"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESTART", "CRASH", "STALL"})
  void aGraceMovesNothingAndTheOwnerCallsAgain(Kind kind) {
    player.play(new Line.Fault(kind, "n1", 2_000));
    for (int i = 0; i < 200; i++) {
      player.play(new Line.Wait(100));
      assertThat(api.isServed()).isTrue();
    }
    assertThat(api.calls).extracting(Call::node).containsExactly("n1");
  }

  @ParameterizedTest
  @CsvSource({"true, 6", "false, 10"})
  void anHourWithoutTheStandbyLeavesMostOfTheQuota(boolean orderly, int most) {
    cluster.timeline.eventsMax = Integer.MAX_VALUE;
    if (orderly) {
      cluster.terminate(1);
    } else {
      n2.cutPower();
    }
    cluster.runMillis(590_000);
    assertThat(calls().isEmpty()).isEqualTo(orderly);
    cluster.runMillis(3_010_000);
    assertThat(calls()).hasSizeBetween(5, most);
  }

  @Test
  void aLeaseThatKeepsLapsingCostsFewCalls() {
    for (int i = 0; i < 40; i++) {
      cluster.pause(0, 400);
      serve(3_000);
    }
    assertThat(calls()).hasSizeBetween(1, 4);
  }

  @Test
  void echoFindsAHostThatDiesInItsRestartGrace() {
    // The database moves away, so that no ARP probe watches n1.
    n1.setSick(true);
    serve(6_000);
    n1.restart();
    serve(5_000);
    assertThat(calls()).isEmpty();
    n1.cutPower();
    cluster.runMillis(1_000);
    assertThat(api.target).isEqualTo("n2");
  }

  @ParameterizedTest
  @CsvSource({"db-unique, 0", "'', 1"})
  void aMinorityCallsLateAndOnceAndNeverForAUniqueIp(String option, int expected) {
    MixedPlayer three = newPlayer(3, option);
    three.run(three.provider.calls::clear);
    three.cluster.faults.part(2, 1);
    three.cluster.runMillis(MixedSettings.STALL_MILLIS + 2_500);
    assertThat(three.provider.calls).noneMatch(it -> it.node().equals("n3"));
    three.cluster.runMillis(90_000);
    assertThat(three.provider.calls).filteredOn(it -> it.node().equals("n3")).hasSize(expected);
    assertThat(three.provider.target).isEqualTo("n1");
  }

  private static MixedPlayer newPlayer(int hosts, String option) {
    String script =
        """
        hosts %s
        options no-damping %s
        prefer n1 n2
        web-failback 0s
        pace exact
        simulate one-service provider
        """
            .formatted(hosts, option);
    return new MixedPlayer(
        Script.parse("provider", script), MixedSettings.BOTH, 1, new MixedExcuses());
  }

  /** Moves the IP to n2, and back while n2's call still runs. */
  private void overtake(Reply slow) {
    api.replies.put("n2", slow);
    drain(n1, true);
    serve(1_000);
    drain(n1, false);
    serve(4_000);
  }

  private static void drain(MixedHost host, boolean on) {
    host.drained = on;
    host.save();
  }

  private void serve(long millis) {
    for (long left = millis; left > 0; left -= 20) {
      cluster.runMillis(20);
      assertThat(api.isServed()).as(cluster::story).isTrue();
    }
  }

  private List<String> calls() {
    return api.calls.stream().map(it -> it.node() + " " + it.reason()).toList();
  }

  /** The verdict must be true even before a peer's report has arrived. */
  private static List<String> verdictCauses(MixedHost host) {
    var own = host.report();
    return Verdicts.of(own, List.of(own)).findings().stream().map(it -> it.cause()).toList();
  }
}
