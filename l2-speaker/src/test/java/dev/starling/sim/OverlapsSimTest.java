package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.histories.script.Script;
import org.junit.jupiter.api.Test;

/** Overlapping faults that need the simulation's exact timing, so the lab does not play them. */
class OverlapsSimTest {
  @Test
  void aSlowPrimaryThatResumesOneIpKeepsTheOthers() {
    check(
        """
        hosts 2
        options no-damping shared-check web-balanced
        prefer n1
        pace exact
        simulate connections link-address one-service
        timing 707594825
        slow n1 for 13.097s
        wait 0.492s
        connect
        firewall n2 for 5.359s
        wait 0.56s
        switch for 0.368s
        wait 3s
        """);
  }

  @Test
  void aHostThatReturnsBesideAStalledOwnerKeepsItsConnections() {
    check(
        """
        hosts 4
        options shared-check web-balanced
        web-failback 0s
        pace exact
        simulate bgp connections link-address no-graceful-restart one-service
        timing 707595215
        slow n2 for 14.714s
        wait 0.254s
        connect
        stop n3 for 3.192s
        wait 0.1s
        port n2 for 3.116s
        wait 3.3s
        stall n1 for 4.482s
        allow unfinished-merge
        wait 5s
        """);
  }

  @Test
  void aStandbyThatRebootsDuringARestartWaitsForThePrimarysFirstCheck() {
    check(
        """
        hosts 2
        options shared-check web-balanced
        prefer n1 n2
        web-failback 0s
        pace exact
        simulate connections failing-minor-check link-address one-service promotes
        timing 707595371
        connect
        stop n2 for 4.849s
        wait 1.62s
        firewall n2 for 3.717s
        wait 3.9s
        switch for 3.505s
        wait 3.72s
        rest
        connect
        firewall n1 for 0.556s
        wait 3.32s
        restart n1 for 1.387s
        wait 0.32s
        power n2 for 3.386s
        wait 8s
        """);
  }

  @Test
  void aHostThatReturnsJustAfterItsPeersTookItForDeadResetsNothing() {
    check(
        """
        hosts 4
        options db-unique shared-check
        prefer n4 n1 n2 n3
        pace exact
        simulate bgp connections no-graceful-restart one-service provider
        timing 707595600
        connect
        cable n3 for 4.513s
        wait 0.4s
        switch for 4.832s
        wait 5.04s
        rest
        connect
        stall n4 for 0.9s
        wait 0.44s
        port n3 for 2.783s
        wait 0.62s
        stall n4 for 1.836s
        wait 4s
        """);
  }

  @Test
  void aRestartedStandbyIsNoCandidateWhileAColdJoinerHoldsUpItsStanding() {
    check(
        """
        hosts 3
        options no-damping shared-check
        prefer n2
        web-failback 2s
        pace exact
        simulate bgp connections failing-minor-check link-address one-service provider
        timing 907911098
        strict
        connect
        wait 0.008s
        restart n3 for 2.524s
        wait 0.005s
        restart n1 for 3.758s
        wait 0.912s
        restart n2 for 3.821s
        wait 8s
        """);
  }

  @Test
  void aTakeoverFromBeforeAMergeEndsNoStallGraceAfterIt() {
    check(
        """
        hosts 3
        options shared-check web-balanced
        prefer n2 n3 n1
        web-failback 2s
        pace exact
        simulate bgp connections failing-minor-check link-address one-service
        timing 907911711
        slow n3 for 17.487s
        wait 0.058s
        connect
        port n3 for 4.489s
        wait 0.18s
        stall n1 for 3.453s
        wait 3.78s
        stall n2 for 1.2s
        wait 3s
        """);
  }

  @Test
  void aHostThatReturnsLearnsTheNewRankOfARestartingHolder() {
    check(
        """
        hosts 3
        options db-excludes shared-check web-balanced web-drains
        prefer n2 n1 n3
        pace exact
        simulate bgp connections one-service provider
        timing 907911938
        slow n1 for 9.966s
        wait 0.37s
        connect
        cable n2 for 3.107s
        wait 1.46s
        cable n2 for 3.213s
        wait 1.78s
        restart n1 for 1.575s
        wait 2.26s
        restart n3 for 1.963s
        wait 4s
        """);
  }

  @Test
  void aPrimaryThatCrashesJustAfterAMergeKeepsItsRestartGrace() {
    check(
        """
        hosts 2
        options db-excludes no-damping shared-check
        prefer n1 n2
        pace exact
        simulate one-service promotes
        timing 477669898
        slow n2 for 12.385s
        wait 0.382s
        firewall n1 for 4.303s
        wait 1.82s
        partition n1 for 2.545s
        wait 2.72s
        crash n2 for 1.941s
        wait 4s
        """);
  }

  @Test
  void aStandbyThatCrashesBesideAStartingPrimaryGetsNoGraceForItsIps() {
    check(
        """
        hosts 2
        options no-damping shared-check web-drains
        prefer n2
        pace exact
        simulate bgp connections failing-minor-check one-service provider
        timing 222010984
        connect
        firewall n2 for 3.061s
        wait 3.3s
        rest
        connect
        restart n1 for 1.891s
        wait 0.24s
        stop n2 for 3.798s
        wait 4.3s
        crash n2 for 0.963s
        wait 3s
        """);
  }

  @Test
  void aRestartingHolderLeavesTheRingAfterAStalledOne() {
    check(
        """
        hosts 4
        options db-excludes even-spread shared-check
        prefer n3
        pace exact
        simulate bgp connections failing-minor-check link-address one-service
        timing 839366659
        slow n3 for 16.77s
        wait 0.389s
        connect
        stall n4 for 3.93s
        wait 3.06s
        restart n2 for 2.314s
        wait 2s
        """);
  }

  @Test
  void aStoppedHolderStaysInTheRingBesideAStopThatOneMemberMissed() {
    check(
        """
        hosts 4
        options shared-check web-balanced
        prefer n1 n3 n2 n4
        pace exact
        simulate bgp connections link-address one-service provider
        timing 839368848
        slow n1 for 13.254s
        wait 0.478s
        connect
        firewall n1 for 0.58s
        wait 0.28s
        stop n2 for 4.62s
        wait 0.54s
        stop n4 for 4.418s
        wait 2s
        """);
  }

  @Test
  void aClaimDoesNotWaitForTheRuleOfAnotherIp() {
    check(
        """
        hosts 2
        options shared-check web-balanced web-drains
        prefer n2 n1
        pace exact
        simulate connections one-service
        timing 839368295
        expect simulation needless move: the restarted standby takes the slow owner for dead
        slow n2 for 16.032s
        wait 0.267s
        connect
        partition n1 for 6.877s
        wait 0.32s
        crash n1 for 1.196s
        wait 5s
        """);
  }

  @Test
  void aSecondClaimGetsItsWholeWaitForTheAddress() {
    check(
        """
        hosts 2
        options db-excludes even-spread no-damping shared-check
        prefer n2
        pace exact
        simulate connections link-address one-service
        timing 839368838
        slow n1 for 17.548s
        wait 0.03s
        connect
        firewall n2 for 0.77s
        wait 0.44s
        port n2 for 4.476s
        wait 4s
        """);
  }

  @Test
  void aPauseOfTheSwitchJustAfterTheDatagramsFailPromotesNoStandby() {
    check(
        """
        hosts 2
        options db-excludes no-damping shared-check
        prefer n1 n2
        web-failback 2s
        pace exact
        simulate bgp no-graceful-restart one-service provider promotes
        timing 839369184
        partition n2 for 2.599s
        wait 0.08s
        switch for 0.243s
        wait 2s
        """);
  }

  @Test
  void aStoppedHolderStaysInTheRingUntilALateMemberKnows() {
    check(
        """
        hosts 4
        options no-damping shared-check web-drains
        prefer n4
        web-failback 0s
        pace exact
        simulate bgp connections one-service
        timing 603518361
        slow n3 for 13.786s
        wait 0.418s
        connect
        stop n1 for 4.384s
        wait 2s
        """);
  }

  @Test
  void anEvictedOwnerThatRepliesBeforeTheWitnessKeepsItsIps() {
    check(
        """
        hosts 2
        options shared-check
        prefer n1
        pace exact
        simulate bgp one-service provider
        timing 603518466
        slow n2 for 17.986s
        wait 0.343s
        stall n1 for 3.326s
        wait 0.78s
        router for 3.356s
        wait 3.3s
        switch for 0.173s
        wait 2s
        """);
  }

  @Test
  void aStandbyThatWakesBehindAPartitionIsNotPromoted() {
    check(
        """
        hosts 2
        options no-damping shared-check
        web-failback 0s
        pace exact
        simulate bgp one-service provider promotes
        timing 204242946
        slow n2 for 18.184s
        wait 0.133s
        partition n1 for 4.219s
        wait 0.18s
        stall n1 for 3.249s
        wait 5s
        """);
  }

  @Test
  void twoMembersDoNotSwapTheirReportsOfAnAbsentHolder() {
    check(
        """
        hosts 4
        options even-spread no-damping shared-check web-drains
        prefer n1 n3 n2
        web-failback 2s
        pace exact
        simulate bgp connections one-service
        timing 204243307
        connect
        stop n3 for 1.83s
        wait 3.56s
        cable n4 for 1.775s
        wait 0.9s
        crash n2 for 1.531s
        wait 1s
        cable n3 for 1.886s
        allow unfinished-merge
        wait 2s
        """);
  }

  private static void check(String script) {
    assertThatNoException()
        .isThrownBy(() -> MixedScripts.check(Script.parse("overlap", script), new MixedExcuses()));
  }
}
