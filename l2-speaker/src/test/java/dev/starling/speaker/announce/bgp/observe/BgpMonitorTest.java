package dev.starling.speaker.announce.bgp.observe;

import static dev.starling.speaker.announce.bgp.observe.BgpSamples.TOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Rejection;
import dev.starling.core.step.problems.Problem;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.serve.log.NoteLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.SubstituteLogger;

class BgpMonitorTest {
  private final BgpSamples bgp = new BgpSamples();
  private final Queue<SubstituteLoggingEvent> log = new ArrayDeque<>();
  private boolean settled = true;
  private long nanos;
  private final BgpMonitor monitor =
      new BgpMonitor(
          bgp::report,
          () -> settled,
          new EventRecordingLogger(new SubstituteLogger("log", log, false), log),
          () -> nanos);

  @Test
  void aSpeakerIsReadyOnceItsPeersHaveItsRoutesAndStaysSo() {
    bgp.route("web", "198.51.100.1", "");
    bgp.addStaticBfd("192.0.2.2");
    assertThat(monitor.pending()).isEqualTo("waiting for the BGP session with tor");
    bgp.session(TOR, "Established", 0, 0, "");
    assertThat(monitor.pending()).isEqualTo("sending the routes to tor");
    bgp.session(TOR, "Established", 1, 0, "");
    assertThat(monitor.pending()).isEqualTo("waiting for the BFD session with 192.0.2.2");
    bgp.bfd("192.0.2.2", "up", 0);
    assertThat(monitor.isReady()).isTrue();
    assertThat(monitor.summary())
        .isEqualTo("BGP sessions: 1 of 1, static BFD: 1 of 1, routes announced: 1 of 1");

    bgp.sessions.clear();
    assertThat(monitor.isReady()).isTrue();
  }

  @Test
  void aDeadRouterDelaysReadinessOnlyUntilTheDeadlineAfterSettling() {
    settled = false;
    monitor.poll();
    nanos += Duration.ofMinutes(1).toNanos();
    assertThat(monitor.isReady()).isFalse();
    settled = true;
    monitor.poll();
    nanos += BgpReadiness.LIMIT.toNanos() - 1;
    assertThat(monitor.isReady()).isFalse();
    nanos++;
    assertThat(monitor.isReady()).isTrue();
  }

  @Test
  void readinessWaitsForTheAnnounceDelay() {
    bgp.announceDelay = Duration.ofSeconds(20);
    bgp.session(TOR, "Established", 0, 0, "");
    bgp.route("web", "198.51.100.1", "delayed");
    monitor.poll();
    nanos += bgp.announceDelay.toNanos();
    assertThat(monitor.pending()).contains("198.51.100.1", "announceDelay");
  }

  @Test
  void itIsQuietOnlyWithoutBgpAndAfterTheWaitOfReadiness() {
    var report = new AtomicReference<>(BgpReport.NONE);
    var unused = new BgpMonitor(report::get, () -> true, NOPLogger.NOP_LOGGER, () -> nanos);
    unused.poll();
    assertThat(unused.isQuiet()).isFalse();
    nanos += BgpReadiness.LIMIT.toNanos();
    unused.poll();
    assertThat(unused.isQuiet()).isTrue();
    report.set(bgp.report());
    assertThat(unused.isQuiet()).isFalse();
  }

  @Test
  void aSpeakerWithoutBgpIsReadyAndSilent() {
    bgp.peers.clear();
    assertThat(monitor.poll()).isEmpty();
    assertThat(monitor.isReady()).isTrue();
    assertThat(monitor.summary()).isEmpty();
    assertThat(log).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Connect | Hold Timer Expired | TCP port 179 does not answer | same password
          Active | '' | port 179 is refused, or has no route. | neighbor
          Idle | BGP Notification send: OPEN Message Error/Bad Peer AS | AS is not 65000 | peer's AS
          Idle | BGP Notification received: OPEN Message Error/Bad Peer AS | AS 65001 | localAs
          Active | Waiting for NHT | no direct route | multihop
          Idle | Notification received: Cease/Connection Rejected | Connection Rejected | neighbor
          """)
  void aSessionThatStaysDownIsExplained(String state, String error, String cause, String remedy) {
    bgp.session(TOR, state, 0, 0, error);
    assertThat(monitor.poll()).isEmpty();
    Problem problem = lasting().getFirst();
    assertThat(problem.cause()).isEqualTo("bgp_session_down");
    assertThat(problem.message()).contains("tor (192.0.2.1)", cause);
    assertThat(problem.remedy()).contains(remedy);
  }

  @Test
  void aRouterThatIsOffKeepsItsDiagnosisBetweenAttempts() {
    bgp.session(TOR, "Connect", 0, 0, "");
    List<Problem> first = lasting();
    bgp.session(TOR, "Active", 0, 0, "");
    nanos += Duration.ofSeconds(1).toNanos();
    assertThat(monitor.poll()).isEqualTo(first);
    assertThat(lasting().getFirst().message()).contains("refused");
  }

  @Test
  void aSessionThatKeepsResettingIsAProblemUntilItLasts() {
    bgp.bfd(TOR, "up", 0);
    for (int drops = 0; drops <= 3; drops++) {
      bgp.session(TOR, "Established", 0, drops, "Hold Timer Expired");
      assertThat(monitor.poll()).isEmpty();
    }
    assertThat(lasting().getFirst().message()).contains("again and again", "Hold Timer Expired");
    nanos += Duration.ofSeconds(15).toNanos();
    assertThat(causes()).isEmpty();
  }

  @Test
  void theRemedyFitsTheSessionThatBfddHas() {
    bgp.session(TOR, "Established", 0, 0, "");
    bgp.bfd.put(TOR, new FrrState.BfdState("down", 0, "", 0, 0, 9, 0, true, false));
    assertThat(lasting().getFirst().remedy()).contains("4784", "minimumTtl").doesNotContain("3784");
    bgp.refused.add(
        new FrrState.Refusal("no multihop BFD with 192.0.2.1: this node has no route to it", true));
    assertThat(lasting().getFirst().remedy()).contains("Add the missing route");
  }

  @Test
  void onlyTheFirstCauseInAChainIsReported() {
    bgp.bgpd = new FrrState.DaemonState(Daemon.BGPD, false, "", "no such program", 0);
    assertThat(causes()).containsExactly("frr_daemon_missing");
    bgp.bgpd = new FrrState.DaemonState(Daemon.BGPD, true, "8.4.4", "", 0);
    assertThat(causes()).containsExactly("bgp_session_down");
    bgp.session(TOR, "Established", 0, 0, "");
    assertThat(causes()).containsExactly("bfd_down");
    bgp.bfd(TOR, "up", 0);
    assertThat(monitor.poll()).isEmpty();
  }

  @Test
  void staticBfdThatThisNodeKeepsDownIsNoProblem() {
    bgp.peers.clear();
    bgp.addStaticBfd("192.0.2.2");
    assertThat(causes()).containsExactly("bfd_down");
    bgp.serving = false;
    assertThat(causes()).isEmpty();
  }

  @Test
  void faultsOfTheConfigurationAreProblems() {
    bgp.session(TOR, "Established", 0, 0, "");
    bgp.bfd(TOR, "up", 0);
    bgp.refused.add(new FrrState.Refusal("bgp listen: unknown command", false));
    bgp.route("web", "2001:db8:1::1", "");
    bgp.route("web", "2001:db8:1::2", "");
    bgp.waitingFor = List.of("n2");
    bgp.rejected.add(new Rejection("BGPPeer lb/red", "unsupportedField", "spec.vrf is set", true));
    bgp.rejected.add(new Rejection("Node n1", "overridden", "an explicit peer wins", false));
    assertThat(lasting())
        .extracting(problem -> problem.cause() + ": " + problem.message())
        .containsExactly(
            "frr_command_refused: FRR refuses bgp listen: unknown command.",
            "bgp_route_unsent: This node has no peer for 2001:db8:1::1 (web) and 1 more.",
            "fast_withdrawal_waiting: Fast withdrawal is inactive because of n2.",
            "bgp_rejected: BGPPeer lb/red is rejected: spec.vrf is set.");
  }

  @Test
  void aFlappingSessionCannotFloodTheLog() {
    for (int drops = 0; drops < 1_000; drops++) {
      bgp.session(TOR, "Established", 0, drops, "Peer closed the session");
      monitor.logChanges();
    }
    assertThat(log).hasSize(1 + 2 * NoteLog.LINES_PER_SECOND);
  }

  @Test
  void aPauseOfTheSpeakerIsNotBlamedOnTheRouter() {
    bgp.session(TOR, "Active", 0, 0, "");
    monitor.poll();
    nanos += Duration.ofSeconds(12).toNanos();
    assertThat(monitor.poll()).isEmpty();
    assertThat(causes()).containsExactly("bgp_session_down");
    nanos += Duration.ofSeconds(12).toNanos();
    assertThat(monitor.poll()).hasSize(1);
  }

  @Test
  void aRouteWithoutASessionIsNotCountedAsAnnounced() {
    bgp.route("web", "198.51.100.1", "");
    assertThat(monitor.summary()).endsWith("routes announced: 0 of 1");
  }

  private List<Problem> lasting() {
    for (int i = 0; i < BgpProblems.GRACE.toSeconds(); i++) {
      monitor.poll();
      nanos += Duration.ofSeconds(1).toNanos();
    }
    return monitor.poll();
  }

  private List<String> causes() {
    return lasting().stream().map(Problem::cause).toList();
  }
}
