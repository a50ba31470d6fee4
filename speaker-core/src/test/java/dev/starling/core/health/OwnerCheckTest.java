package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Owners;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A check with {@code when: owner} on node a, behind the real scheduler of its commands. */
class OwnerCheckTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final CheckResult DOWN = CheckResult.down("refused");

  private final CommandScheduler<String> scheduler =
      new CommandScheduler<>("a", _ -> true, _ -> true, _ -> HostState.STOPPED);
  private final OwnerCheck check =
      new OwnerCheck(Thresholds.DEFAULT, Duration.ofSeconds(5), Duration.ofSeconds(10));
  private final List<CommandScheduler.Start<String>> running = new ArrayList<>();
  private ElectionState election = ElectionState.NONE;
  private boolean permit = true;
  private long now;

  @BeforeEach
  void watchAServiceWithoutCommands() {
    configure(false);
  }

  @Test
  void aNodeWithoutItsLeaseStartsNoOnClaim() {
    configure(true);
    elect("b");
    run(1_000, DOWN);
    running.forEach(it -> scheduler.ended(it, true));
    running.clear();
    permit = false;
    elect("a");
    run(500, DOWN);
    assertThat(running).isEmpty();
    permit = true;
    run(200, DOWN);
    assertThat(running).singleElement().matches(start -> start.run().change().owned());
  }

  @Test
  void theStartupTimeBeginsWhenOnClaimEnds() {
    configure(true);
    elect("b");
    assertThat(run(60_000, DOWN)).isEqualTo("standby");
    elect("a");
    assertThat(run(20_000, DOWN)).isEqualTo("starting");
    running.forEach(it -> scheduler.ended(it, true));
    assertThat(run(5_000, DOWN)).isEqualTo("starting");
    assertThat(run(100, DOWN)).isEqualTo("failing");
  }

  @Test
  void theBackOffDoublesToALimitAndALongSuccessResetsIt() {
    for (int seconds : List.of(10, 20, 40, 80, 160, 320, 320)) {
      serve(100);
      assertBackOff(seconds);
    }
    serve(OwnerCheck.STABLE.toMillis());
    assertBackOff(10);
  }

  @Test
  void theLastResortFailsUntilItPasses() {
    serve(100);
    run(100, DOWN);
    elect("b");
    run(1_000, DOWN);
    elect("a");
    assertThat(run(100, DOWN)).isEqualTo("failing");
    assertThat(run(60_000, DOWN)).isEqualTo("failing");
    assertThat(run(200, CheckResult.PASSED)).isEqualTo("passing");
  }

  @Test
  void noFailureCountsDuringAShortLapseOfTheLeaseOrTheElection() {
    serve(100);
    permit = false;
    assertThat(run(800, DOWN)).isEqualTo("passing");
    permit = true;
    elect(null);
    assertThat(run(800, DOWN)).isEqualTo("passing");
    elect("a");
    assertThat(run(100, DOWN)).isEqualTo("failing");
  }

  @Test
  void aPauseThatRestartsTheApplicationVoidsTheRunAndGivesANewStartupTime() {
    serve(10_000);
    ExpectedRole began = scheduler.tenure("web", true);
    now += Duration.ofSeconds(20).toNanos();
    assertThat(run(5_000, DOWN)).isEqualTo("starting");
    assertThat(check.record(DOWN, began, now)).isFalse();
  }

  @Test
  void theFirstCommandOfAWatchedServiceRuns() {
    serve(100);
    configure(true);
    assertThat(run(100, DOWN)).isEqualTo("starting");
    assertThat(running).hasSize(1);
  }

  @Test
  void theCheckRunsUntilTheDrainEnds() {
    serve(100);
    elect("b", Set.of(IP));
    assertThat(run(5_000, CheckResult.PASSED)).isEqualTo("passing");
    elect("b");
    assertThat(run(100, DOWN)).isEqualTo("standby");
  }

  private void assertBackOff(int seconds) {
    assertThat(run(100, DOWN)).isEqualTo("failing");
    elect("b");
    assertThat(run(seconds * 1_000L, DOWN)).isEqualTo("failing");
    assertThat(run(100, DOWN)).isEqualTo("standby");
  }

  private void serve(long millis) {
    elect("a");
    assertThat(run(millis, CheckResult.PASSED)).isEqualTo("passing");
  }

  private void configure(boolean onClaim) {
    var web =
        new ServiceCommands<>(
            "web", List.of(IP), false, false, onClaim, false, false, true, Takeover.AT_ONCE, "");
    scheduler.configure(List.of(web), Duration.ZERO, Duration.ZERO, now);
  }

  private void elect(@Nullable String owner) {
    elect(owner, Set.of());
  }

  private void elect(@Nullable String owner, Set<ServiceIp> draining) {
    SortedSet<String> nodes = Cast.setOf("a", "b");
    Map<ServiceIp, String> owners = owner == null ? Map.of() : Map.of(IP, owner);
    election =
        election.next(
            new Owners(
                new TreeMap<>(owners), new TreeSet<>(), Cast.plan(nodes), nodes, false, Set.of()),
            true,
            false,
            draining,
            Set.of(),
            Mandate.NONE);
  }

  /** Lets time pass with a run every 100 ms, and returns the state. */
  private String run(long millis, CheckResult result) {
    for (long left = millis; left > 0; left -= 100) {
      now += Duration.ofMillis(100).toNanos();
      running.addAll(scheduler.update(election, permit, 0, now));
      ExpectedRole tenure = scheduler.tenure("web", permit);
      if (check.follow(tenure, now)) {
        check.record(result, tenure, now);
      }
    }
    return check.verdict().state().word();
  }
}
