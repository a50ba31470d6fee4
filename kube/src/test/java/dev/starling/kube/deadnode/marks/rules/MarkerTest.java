package dev.starling.kube.deadnode.marks.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.deadnode.marks.rules.SimNode.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single stories in the simulation, with six nodes. n0 leads. */
class MarkerTest {
  private final Simulation cluster = new Simulation(1, 6, EnumSet.allOf(Guard.class));

  @AfterEach
  void noGuardWasBroken() {
    assertThat(cluster.violations).isEmpty();
  }

  @Test
  void theOptedInPodsOfADeadNodeAreMarkedOnceAfterASecondOfSilence() {
    cluster.start();
    fail(1, Fault.POWER_OFF, 1_100);
    assertThat(marks()).isEmpty();
    cluster.run(300);
    assertThat(marks()).containsExactly("n0 web-n1", "n0 pair-n1");

    cluster.run(600_000);
    assertThat(marks()).hasSize(2);
    assertThat(status(0).marks()).isEqualTo(Map.of("n1", 2));
    assertThat(status(0).returned()).isEmpty();
    assertThat(status(2).marks()).isEmpty();
  }

  @Test
  void aQuietMarkerSleepsUntilItsNextReviewOrBaseline() {
    cluster.start();
    Marker leader = Objects.requireNonNull(node(0).marker);
    Marker prober = Objects.requireNonNull(node(1).marker);
    assertThat(leader.restMillis(cluster.nanos())).isBetween(240_000L, 300_000L);
    assertThat(prober.restMillis(cluster.nanos())).isBetween(540_000L, 600_000L);

    fail(3, Fault.POWER_OFF, 5_000);
    assertThat(leader.restMillis(cluster.nanos())).isLessThanOrEqualTo(1_000);
    assertThat(prober.restMillis(cluster.nanos())).isLessThanOrEqualTo(1_000);
  }

  @Test
  void aPortThatPausesForLongerGetsMarks() {
    cluster.start();
    cluster.pausePort(node(3), 200, 1_500);
    cluster.run(5_000);

    assertThat(marks()).containsExactly("n0 web-n3");
  }

  @Test
  void twoNodesGetNoMarkAndNoWarning() {
    var pair = new Simulation(1, 2, EnumSet.allOf(Guard.class));
    pair.nodes.getLast().firewalled = true;
    pair.start();
    assertThat(Objects.requireNonNull(pair.nodes.getFirst().marker).status(pair.nanos()).unprobed())
        .isEmpty();

    pair.fail(pair.nodes.getLast(), Fault.POWER_OFF);
    pair.run(70_000);
    assertThat(pair.sent).isEmpty();
  }

  @Test
  void theLogOnlyModeWritesNothing() {
    cluster.writes = false;
    cluster.start();
    fail(3, Fault.POWER_OFF, 70_000);

    assertThat(marks()).isEmpty();
    assertThat(cluster.log)
        .extracting(Action.Log::event)
        .containsExactly("dead-node-confirmed", "dead-node-would-mark");
    assertThat(status(0).writes()).isEqualTo(Map.of(WriteResult.LOGGED, 1L));
  }

  @ParameterizedTest
  @CsvSource({
    "CRASHED, port_closed",
    "STOPPED, speaker_left",
    "FROZEN, host_answers",
    "PARTLY_CUT, host_answers"
  })
  void aLivingHostGetsNoMarkAndOneLogLine(Fault fault, String reason) {
    cluster.start();
    // The last node has a baseline only as one of the five oldest members.
    fail(4, Fault.STOPPED, 100);
    cluster.recover(node(4));
    cluster.run(5_000);
    cluster.log.clear();
    fail(3, fault, 70_000);

    assertThat(marks()).isEmpty();
    assertThat(cluster.log)
        .filteredOn(line -> line.node().equals("n3"))
        .extracting(Action.Log::reason)
        .containsExactly(reason);
  }

  @ParameterizedTest
  @CsvSource({"STOPPED, 0", "STOPPED, 3000", "STOPPED, 200000", "CRASHED, 5000", "FROZEN, 5000"})
  void aHostThatFallsSilentAfterItsSpeakerIsDeadToo(Fault fault, long laterMillis) {
    cluster.start();
    fail(3, fault, laterMillis);
    node(3).fault = Fault.POWER_OFF;
    cluster.run(1_000);
    assertThat(marks()).isEmpty();

    cluster.run(1_000);
    assertThat(marks()).containsExactly("n0 web-n3");
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "2, 0"})
  void aGracefulShutdownGetsMarksExceptOnALastEndpoint(int index, int expected) {
    cluster.start();
    fail(index, Fault.STOPPED, 1_000);
    cluster.removePodOf(node(index));
    cluster.run(90_000);
    node(index).fault = Fault.POWER_OFF;
    cluster.run(2_000);

    assertThat(marks()).hasSize(expected);
  }

  @Test
  void aShortSilenceOfAHostWithoutASpeakerMarksNoPod() {
    cluster.start();
    fail(3, Fault.STOPPED, 2_000);
    for (int phase = 0; phase < 400; phase += 20) {
      node(3).fault = Fault.PORT_PAUSED;
      node(3).pausedPortUntilMillis = cluster.millis() + 1_000;
      cluster.run(2_500 + phase);
    }

    assertThat(marks()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0", "15000"})
  void aRebootStartsNoPauseEvenIfThePodsAreBackFirst(long speakerLateMillis) {
    cluster.start();
    fail(3, Fault.POWER_OFF, 30_000);
    node(3).fault = Fault.STOPPED;
    cluster.run(speakerLateMillis);
    cluster.recover(node(3));
    cluster.run(20_000);
    assertThat(status(0).takenBack()).isEqualTo(1);
    assertThat(status(0).paused()).isEmpty();

    fail(3, Fault.POWER_OFF, 1_500);
    assertThat(marks()).containsExactly("n0 web-n3", "n0 web-n3");
  }

  @Test
  void theLeaderReportsAPauseWhileItLasts() {
    cluster.start();
    fail(3, Fault.CUT, 15_000);
    cluster.recover(node(3));
    cluster.run(2_000);
    int leader = node(0).view.getFirst().equals("n3") ? 3 : 0;
    assertThat(status(leader).paused()).containsExactly("n3");

    cluster.run(300_000);
    assertThat(status(leader).paused()).isEmpty();
  }

  @Test
  void aHostBehindAFirewallIsReportedAndNeverMarked() {
    node(3).firewalled = true;
    cluster.start();
    assertThat(status(0).unprobed()).containsExactly("n3");

    fail(3, Fault.FROZEN, 70_000);
    assertThat(marks()).isEmpty();
  }

  @Test
  void speakersOfAnOlderReleaseConfirmNothing() {
    cluster.nodes.stream().skip(1).forEach(node -> node.old = true);
    cluster.start();
    fail(3, Fault.POWER_OFF, 30_000);

    assertThat(marks()).isEmpty();
    assertThat(status(0).skips()).isEqualTo(Map.of(Guard.NOT_CONFIRMED, 1L));
  }

  @Test
  void aPodThatIsTheLastEndpointOfAnotherServiceIsSpared() {
    cluster.start();
    fail(2, Fault.POWER_OFF, 30_000);

    assertThat(marks()).isEmpty();
    assertThat(cluster.log.getLast().text()).startsWith("not marking shop/web-n2 of n2");
  }

  @Test
  void anEndpointOnAnotherDeadNodeDoesNotCount() {
    cluster.start();
    fail(0, Fault.POWER_OFF, 0);
    fail(1, Fault.POWER_OFF, 5_000);

    assertThat(marks()).containsExactlyInAnyOrder("n2 web-n0", "n2 web-n1");
  }

  @Test
  void aMarkedEndpointDoesNotCountWhileTheSlicesLag() {
    cluster.start();
    cluster.controllerSyncs = false;
    cluster.kubeletsSync = false;
    fail(1, Fault.CUT, 2_000);
    cluster.recover(node(1));
    cluster.run(5_000);
    fail(0, Fault.POWER_OFF, 3_000);

    assertThat(cluster.sent)
        .extracting(Simulation.Sent::pod)
        .containsExactly("web-n1", "pair-n1", "web-n0");
  }

  @Test
  void theNextLeaderFinishesWhatTheFirstCouldNot() {
    cluster.start();
    cluster.apiUp = false;
    fail(3, Fault.POWER_OFF, 10_000);
    fail(0, Fault.CRASHED, 1_000);
    cluster.apiUp = true;
    cluster.run(5_000);

    assertThat(marks()).containsExactly("n1 web-n3");
  }

  @Test
  void aFailedWriteIsRepeatedAndARefusedOneIsReported() {
    cluster.start();
    cluster.writeResult = WriteResult.FAILED;
    fail(3, Fault.POWER_OFF, 5_000);
    cluster.writeResult = WriteResult.REFUSED;
    cluster.run(30_000);

    assertThat(status(0).writes().get(WriteResult.FAILED)).isBetween(2L, 30L);
    assertThat(status(0).writes()).containsEntry(WriteResult.REFUSED, 1L);
    assertThat(status(0).refusal()).isEqualTo("why");
    assertThat(status(0).marks()).isEmpty();
  }

  @Test
  void aMarkThatIsTakenBackPausesItsNodeForFiveMinutesEvenUnderANewLeader() {
    cluster.start();
    fail(3, Fault.CUT, 15_000);
    assertThat(status(0).takenBack()).isEqualTo(1);
    cluster.recover(node(3));
    fail(0, Fault.STOPPED, 1_000);
    cluster.recover(node(0));
    cluster.run(270_000);

    fail(3, Fault.CUT, 5_000);
    assertThat(marks()).hasSize(1);
    cluster.recover(node(3));
    cluster.run(30_000);

    fail(3, Fault.CUT, 5_000);
    assertThat(marks()).hasSize(2);
  }

  @Test
  void aSlowControllerIsNotTakenForAKubelet() {
    cluster.start();
    cluster.controllerSyncs = false;
    fail(3, Fault.POWER_OFF, 20_000);
    cluster.controllerSyncs = true;
    cluster.run(100_000);

    assertThat(status(0).takenBack()).isZero();
    assertThat(marks()).hasSize(1);
  }

  @Test
  void aMarkThatOutlivesTheReturnStaysVisibleAfterItsSpeakerHasEnded() {
    cluster.start();
    cluster.kubeletsSync = false;
    fail(3, Fault.POWER_OFF, 5_000);
    fail(0, Fault.STOPPED, 1_000);
    cluster.recover(node(3));
    cluster.run(60_000);
    assertThat(status(1).returned()).containsExactly("n3");

    cluster.kubeletsSync = true;
    cluster.run(15_000);
    assertThat(status(1).marks()).isEmpty();
  }

  @Test
  void theLeaderReportsAMissingRightUntilItIsGranted() {
    cluster.denied = Set.of("shop");
    cluster.start();
    assertThat(status(0).denied()).containsExactly("shop");
    assertThat(status(1).denied()).isEmpty();

    cluster.denied = Set.of();
    cluster.run(12_000);
    assertThat(status(0).denied()).isEmpty();
  }

  private void fail(int index, Fault fault, long thenMillis) {
    cluster.fail(node(index), fault);
    cluster.run(thenMillis);
  }

  private SimNode node(int index) {
    return cluster.nodes.get(index);
  }

  private MarkerStatus status(int index) {
    return Objects.requireNonNull(node(index).marker).status(cluster.nanos());
  }

  private List<String> marks() {
    return cluster.sent.stream().map(mark -> mark.by() + " " + mark.pod()).toList();
  }
}
