package dev.starling.sim;

import static dev.starling.sim.PrimaryRun.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.election.ServiceIp;
import dev.starling.settings.plan.FilePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A promotion needs evidence, in whole speakers: what a host does not know blocks it. */
class PrimaryEvidenceSimTest {
  private static void rejoin(PrimaryRun run, MixedHost host) {
    run.post(host, new PrimaryReport.RejoinRequested("db"));
    run.pass(500);
    assertThat(run.unfit(host)).isEmpty();
  }

  /** Fails over, and lets the old primary return with a database that copies nothing. */
  private static MixedHost failOverAndReturn(PrimaryRun run) {
    run.play("power FIRST for 9s\nwait 8s");
    run.first().follows = false;
    run.passFaults(15);
    assertThat(run.unfit(run.first())).isNotEmpty();
    return run.standby();
  }

  private static void rebuild(PrimaryRun run, MixedHost host) {
    run.setFollowing(host, true);
    run.pass(1_000);
  }

  @Test
  void withoutAStandbyCheckTheOldPrimaryIsFitOnlyByTheOperatorsWord() {
    run(
        2,
        run -> {
          run.edit(host -> host.checksStandby = false);
          MixedHost second = failOverAndReturn(run);
          assertThat(run.problems()).contains("standby_unfit");
          run.play("stop " + second + " for 8s");
          run.passFaults(25);
          assertThat(run.commands()).noneMatch(it -> it.startsWith("first runs onClaim"));
          assertThat(run.serving()).containsExactly(second);

          rejoin(run, run.first());
          run.play("wait 1s\npower " + second + " for 9s\nwait 8s");
          assertThat(run.serving()).containsExactly(run.first());
          run.passFaults(15);
          rejoin(run, second);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "restart standby for 2s, true",
    "port standby for 1s, true",
    "power standby for 5s, false",
    "port standby for 40s, false",
    "db standby for 40s, false"
  })
  void withoutAStandbyCheckAnAbsenceEndsTheFitness(String fault, boolean stays) {
    run(
        2,
        run -> {
          run.edit(host -> host.checksStandby = false);
          run.play(fault);
          run.passFaults(55);
          assertThat(run.unfit(run.standby()).isEmpty()).isEqualTo(stays);
          rejoin(run, run.standby());
        });
  }

  @Test
  void aServiceWithoutDataNeedsNoEvidence() {
    run(
        2,
        run -> {
          run.edit(
              host -> {
                host.checksStandby = false;
                host.databaseSettings = "replicated: false,";
              });
          run.play("power FIRST for 9s\nrest\npower " + run.standby() + " for 9s\nrest");
          assertThat(run.serving()).containsExactly(run.first());
          assertThat(run.problems()).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aFailedDemotionOfASickApplicationBlocksUntilTheOperatorHasStoppedIt(int hosts) {
    run(
        hosts,
        run -> {
          run.first().releaseFails = true;
          run.play("db FIRST for 30s");
          run.pass(25_000);
          assertThat(run.writable()).containsExactly(run.first());
          assertThat(run.serving()).isEmpty();
          assertThat(run.problems()).contains("demotion_failed", "promotion_blocked");
          assertThat(run.troubledServices()).containsExactly("db", "db");

          run.first().writable = false;
          run.post(run.standby(), new PrimaryReport.StopConfirmed());
          run.pass(1_000);
          run.expectSuccessor();
          run.first().releaseFails = false;
          run.passFaults(15);
        });
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, true", "2, false"})
  void aFailedDemotionIsFenced(int hosts, boolean losesPower) {
    run(
        hosts,
        run -> {
          List<String> fenced = new ArrayList<>();
          run.setFence(fenced::add);
          run.first().releaseFails = true;
          run.play("db FIRST for 9s");
          // A fence command succeeds only once the host is off, so the power goes while it runs.
          String start = " fences " + run.first().name;
          for (int left = 50; left > 0 && !run.player().cluster.story().contains(start); left--) {
            assertThat(run.writable()).containsExactly(run.first());
            run.pass(100);
          }
          run.first().writable = false;
          run.first().releaseFails = false;
          run.play(losesPower ? "power FIRST for 9s" : "");
          run.pass(1_800);
          assertThat(fenced).containsExactly(run.first().name);
          run.expectSuccessor();
          run.player().hosts.stream()
              .filter(MixedHost::isAwake)
              .forEach(host -> run.post(host, FilePlan.primaries(host.file())));
          run.passFaults(15);
        });
  }

  @Test
  void theIpIsTheLastToStartAndTheFirstToStop() {
    run(
        2,
        run -> {
          MixedHost second = run.standby();
          List<Boolean> shut = new ArrayList<>();
          for (MixedHost host : run.player().hosts) {
            host.beforeDemotion =
                () -> shut.add(host.edges.blocked.containsAll(host.ips) && run.serving().isEmpty());
          }
          second.claimFails = true;
          run.move(second, second);
          for (int millis = 0; millis < 8_000; millis += 10) {
            run.pass(10);
            assertThat(run.serving()).doesNotContain(second);
            assertThat(second.edges.blocked).containsAll(second.ips);
          }
          assertThat(shut).as("shut at each onRelease").containsExactly(true, true);
          assertThat(run.serving()).containsExactly(run.first());
          assertThat(run.first().edges.blocked).isEmpty();
          run.player().hosts.forEach(host -> host.beforeDemotion = () -> {});
          second.claimFails = false;
          run.pass(61_000);
          run.player().judge.expectMove();
        });
  }

  @Test
  void aRestartOfTheSpeakerMovesNoPrimaryWhoseOnClaimCannotRunTwice() {
    run(
        2,
        run -> {
          run.first().claimFails = true;
          run.play("restart FIRST for 2s");
          run.passFaults(30);
          assertThat(run.commands()).containsExactly("first runs onClaim: start");
          assertThat(run.serving()).containsExactly(run.first());
          run.first().claimFails = false;
        });
  }

  @Test
  void theFirstPrimaryIsNotDemotedWhenItsPeerStartsLater() {
    run(
        2,
        run -> {
          run.play("power standby for 20s\npower FIRST for 4s");
          run.player().hosts.forEach(host -> host.edges.wipe());
          run.passFaults(35);
          assertThat(run.serving()).containsExactly(run.first());
          assertThat(run.commands()).noneMatch(it -> it.startsWith("first runs onRelease"));
        });
  }

  @Test
  void aFailedDemotionIsNoProblemOnceThePrimaryHasResumedForAWhile() {
    run(
        2,
        run -> {
          run.first().releaseFails = true;
          run.play("drain FIRST for 3s");
          run.passFaults(10);
          run.first().releaseFails = false;
          assertThat(run.serving()).containsExactly(run.first());
          assertThat(run.problems()).contains("demotion_failed");
          run.pass(30_000);
          assertThat(run.problems()).doesNotContain("demotion_failed");
        });
  }

  @Test
  void aReinstalledStandbyThatCannotJoinIsNotPromoted() {
    run(
        2,
        run -> {
          MixedHost standby = run.standby();
          run.play("power standby for 5s\nwait 4s\npower FIRST for 30s");
          standby.edges.wipe();
          run.passFaults(25);
          assertThat(run.writable()).isEmpty();
          assertThat(run.problems()).contains("promotion_blocked");
          run.passFaults(25);
          assertThat(run.serving()).containsExactly(run.first());
        });
  }

  @Test
  void anOutdatedHostAndAReinstalledOneAreNoQuorum() {
    run(
        3,
        run -> {
          run.play("power FIRST for 12s\nwait 8s");
          MixedHost second = run.writable().getFirst();
          MixedHost third =
              run.others().stream().filter(it -> it != second).findAny().orElseThrow();
          run.play("power " + second + " for 40s\npower " + third + " for 4s");
          third.edges.wipe();
          run.passFaults(35);
          assertThat(run.writable()).isEmpty();
          run.passFaults(25);
          assertThat(run.serving()).containsExactly(second);
        });
  }

  @Test
  void aServiceThatLeavesTheFilesAndReturnsKeepsItsTerms() {
    run(
        2,
        run -> {
          run.edit(host -> host.hasExtraIp = true);
          MixedHost second = failOverAndReturn(run);
          for (boolean listed : List.of(false, true)) {
            for (MixedHost host : List.of(run.first(), second)) {
              host.hasDatabase = listed;
              host.save();
              run.pass(8_000);
            }
            assertThat(run.writable()).isEqualTo(listed ? List.of(second) : List.of());
          }
          assertThat(run.commands()).noneMatch(it -> it.startsWith("first runs onClaim"));
          assertThat(run.unfit(run.first())).contains("in the present term");
          rebuild(run, run.first());
        });
  }

  @Test
  void aServiceThatGetsAnotherIpWhileAllHostsAreOffKeepsItsTerms() {
    run(
        2,
        run -> {
          MixedHost second = failOverAndReturn(run);
          List<ServiceIp> before = second.ips;
          run.play("power FIRST for 5s\npower " + second + " for 9s");
          for (MixedHost host : run.player().hosts) {
            host.ips = run.player().cluster.ips.subList(2, 3);
            host.save();
          }
          run.passFaults(30);
          assertThat(run.serving()).containsExactly(second);
          assertThat(run.unfit(run.first())).contains("in the present term");
          run.edit(host -> host.ips = before);
          rebuild(run, run.first());
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void takingThePrimaryOutOfTheStandbysPeersPromotesNoSecondOne(boolean restarts) {
    run(
        2,
        run -> {
          MixedHost standby = run.standby();
          run.play("partition FIRST for 40s\n" + (restarts ? "restart standby for 2s" : ""));
          standby.unlisted = Set.of(run.first().name);
          standby.save();
          run.passFaults(35);
          assertThat(run.writable()).containsExactly(run.first());
          standby.unlisted = Set.of();
          standby.save();
          run.passFaults(15);
        });
  }

  @Test
  void aPrimaryThatBootsWithoutItsRunningPeerInItsFileIsNoSecondPrimary() {
    run(
        2,
        run -> {
          MixedHost first = run.first();
          MixedHost standby = run.standby();
          first.unlisted = Set.of(standby.name);
          first.save();
          run.play("wait 2s\npartition FIRST for 30s\npower FIRST for 8s");
          run.passFaults(25);
          assertThat(run.writable()).containsExactly(standby);
          first.unlisted = Set.of();
          first.save();
          run.passFaults(15);
        });
  }

  @Test
  void aPrimaryWhosePeerWasStoppedAndRemovedServesAfterABoot() {
    run(
        2,
        run -> {
          MixedHost first = run.first();
          run.play("stop standby for 40s\nwait 5s");
          first.unlisted = Set.of(run.others().getFirst().name);
          first.save();
          run.play("wait 2s\npower FIRST for 3s");
          run.passFaults(25);
          assertThat(run.writable()).containsExactly(first);
          first.unlisted = Set.of();
          first.save();
          run.passFaults(25);
        });
  }

  @Test
  void theOperatorsWordEndsTheWaitForAPrimaryThatTheSettingsLack() {
    run(
        2,
        run -> {
          MixedHost standby = run.standby();
          run.play("power FIRST for 20s");
          standby.unlisted = Set.of(run.first().name);
          standby.save();
          run.pass(10_000);
          assertThat(run.problems()).contains("promotion_blocked");
          run.player().cluster.step(standby.node(), new Event.MissingNodesDismissed());
          run.pass(1_000);
          run.expectSuccessor();
          standby.unlisted = Set.of();
          standby.save();
          run.passFaults(15);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aSwitchWithArpSuppressionDoesNotKeepADeadPrimary(int hosts) {
    run(
        hosts,
        run -> {
          run.player().cluster.network.suppressesArp = true;
          run.play("power FIRST for 20s\nwait 4s");
          assertThat(run.serving()).hasSize(1).doesNotContain(run.first());
          run.passFaults(25);
        });
  }

  /** Behind its firewall and without its speaker, the primary's host answers only ARP. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aStandbyThatCannotSendItsProbesIsNotPromoted(int hosts) {
    run(
        hosts,
        run -> {
          run.player().cluster.hostProbes.broken = true;
          run.play("firewall FIRST for 15s\nstall FIRST for 15s");
          run.pass(10_000);
          run.player().cluster.hostProbes.broken = false;
          run.pass(4_000);
          assertThat(run.commands()).isEmpty();
          run.passFaults(15);
        });
  }

  @Test
  void aSpeakerWithoutAStateFolderSaysSo() {
    run(
        2,
        run -> {
          run.standby().edges.durable = false;
          run.play("power standby for 2s");
          run.passFaults(15);
          assertThat(run.problems()).containsExactly("term_not_stored");
          run.standby().edges.durable = true;
          run.play("power standby for 2s");
        });
  }

  /** The new speaker has no record, and the third host is not there to complete the others'. */
  @Test
  void aPrimaryWithoutATermFileStaysThroughARestartOfItsSpeaker() {
    run(
        3,
        run -> {
          run.play("power " + run.others().getLast() + " for 20s\nwait 5s");
          run.first().edges.wipe();
          run.play("restart FIRST for 1s\nwait 10s");
          assertThat(run.commands()).noneMatch(it -> it.contains("onRelease"));
          assertThat(run.serving()).containsExactly(run.first());
          run.passFaults(20);
        });
  }

  @Test
  void aPrimaryThatAPausedSwitchHasStoppedIsRestartedInPlace() {
    run(
        2,
        run -> {
          MixedHost first = run.first();
          first.beforeDemotion = () -> first.setSick(true);
          run.play("switch for 5s");
          for (int seconds = 0; seconds < 20 && first.promotions == 1; seconds++) {
            run.passFaults(1);
          }
          run.pass(2_000);
          first.setSick(false);
          first.beforeDemotion = () -> {};
          run.pass(10_000);
          assertThat(run.commands()).allMatch(it -> it.startsWith("first")).hasSize(2);
          assertThat(run.serving()).containsExactly(first);
        });
  }

  @ParameterizedTest
  @CsvSource({"2, power", "3, power", "2, stop", "2, db"})
  void theApplicationLearnsThatItIsTheOnlyCopyAndWhenThatEnds(int hosts, String fault) {
    run(
        hosts,
        run -> {
          run.edit(
              host -> {
                host.checksQuickly = true;
                host.databaseSettings = "onStandbyChange: [sync],";
              });
          for (MixedHost host : run.others()) {
            run.setFollowing(host, false);
            run.play(host == run.standby() ? fault + " " + host + " for 15s" : "");
          }
          run.passFaults(30);
          assertThat(told(run)).containsExactly("ready", "lost");
          assertThat(run.unfit(run.standby())).isNotEmpty();

          run.others().forEach(host -> rebuild(run, host));
          assertThat(told(run)).containsExactly("ready", "lost", "ready");
          assertThat(run.unfit(run.standby())).isEmpty();
        });
  }

  private static List<String> told(PrimaryRun run) {
    String start = "first runs onStandbyChange: ";
    return run.commands().stream()
        .filter(it -> it.startsWith(start))
        .map(it -> it.substring(start.length()))
        .toList();
  }
}
