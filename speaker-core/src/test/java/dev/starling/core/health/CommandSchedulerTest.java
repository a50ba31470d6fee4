package dev.starling.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Owners;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CommandSchedulerTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");

  @Test
  void aStopDuringADrainRunsOnReleaseAtOnce() {
    var scheduler = draining();
    scheduler.stop();
    assertThat(commands(scheduler, "b", Set.of(IP))).containsExactly("onRelease");
  }

  @Test
  void aLostLeaseReleasesInSpiteOfADrain() {
    var scheduler = draining();
    scheduler.leaveDrains(true);
    var starts =
        scheduler.update(election("b", Set.of(IP)), false, 0, Duration.ofSeconds(10).toNanos());
    assertThat(starts).extracting(it -> it.run().change().owned()).containsExactly(false);
  }

  @Test
  void aRestartDuringADrainRunsOnReleaseOnceAtTheEndOfTheDrain() {
    var first = draining();
    first.leaveDrains(true);
    first.stop();
    assertThat(commands(first, "b", Set.of(IP))).isEmpty();

    var second = started();
    assertThat(commands(second, "b", Set.of(IP))).isEmpty();
    assertThat(commands(second, "b", Set.of())).containsExactly("onRelease");
  }

  @Test
  void anIpWithoutAnOwnerIsReleasedAfterExactlyOneSecond() {
    var scheduler = started();
    commands(scheduler, "a", Set.of());
    assertThat(scheduler.update(vacant(Set.of()), true, 0, 0)).isEmpty();
    long nanos = 950_000_000;
    assertThat(scheduler.update(vacant(Set.of()), true, 0, nanos)).isEmpty();
    nanos += scheduler.restNanos(nanos);
    assertThat(nanos).isEqualTo(1_000_000_000);
    assertThat(scheduler.update(vacant(Set.of()), true, 0, nanos)).hasSize(1);
    assertThat(scheduler.restNanos(nanos)).isEqualTo(CommandScheduler.TICK_NANOS);
  }

  @Test
  void anIpThatAPeerHasTakenOverIsReleasedAtOnce() {
    var scheduler = started();
    commands(scheduler, "a", Set.of());
    assertThat(scheduler.update(vacant(Set.of(IP)), true, 0, 0))
        .extracting(it -> it.run().change().owned())
        .containsExactly(false);
  }

  @Test
  void aStartingSpeakerReleasesOnlyWhatAPeerHasTakenOver() {
    var scheduler = new CommandScheduler<String>("a", _ -> true, _ -> true, _ -> HostState.STOPPED);
    List<ServiceIp> ips = List.of(IP, ServiceIp.of("192.0.2.101"));
    var web =
        new ServiceCommands<>(
            "web", ips, false, true, true, true, false, false, Takeover.AT_ONCE, "");
    scheduler.configure(List.of(web), Duration.ZERO, Duration.ofSeconds(30), 0);
    var starting =
        new ElectionState(
            election("b", Set.of()).owners(), false, 1, false, Set.of(), Set.of(IP), Mandate.NONE);

    var starts = scheduler.update(starting, true, 0, 0);

    assertThat(starts).extracting(it -> it.run().change().owned()).containsExactly(false);
    assertThat(starts.getFirst().run().ips()).containsExactly(IP);
    scheduler.ended(starts.getFirst(), true);
    assertThat(scheduler.update(starting, true, 0, Duration.ofSeconds(10).toNanos())).isEmpty();
  }

  private static ElectionState vacant(Set<ServiceIp> takenOver) {
    SortedSet<String> nodes = Cast.setOf("a");
    var owners =
        new Owners(new TreeMap<>(), new TreeSet<>(), Cast.plan(nodes), nodes, false, Set.of());
    return ElectionState.NONE.next(owners, true, false, Set.of(), takenOver, Mandate.NONE);
  }

  private static CommandScheduler<String> started() {
    var scheduler = new CommandScheduler<String>("a", _ -> true, _ -> true, _ -> HostState.STOPPED);
    var web =
        new ServiceCommands<>(
            "web", List.of(IP), false, true, true, true, false, false, Takeover.AT_ONCE, "");
    scheduler.configure(List.of(web), Duration.ZERO, Duration.ZERO, 0);
    return scheduler;
  }

  private static CommandScheduler<String> draining() {
    var scheduler = started();
    assertThat(commands(scheduler, "a", Set.of())).containsExactly("onClaim");
    assertThat(commands(scheduler, "b", Set.of(IP))).isEmpty();
    return scheduler;
  }

  private static ElectionState election(String owner, Set<ServiceIp> draining) {
    SortedSet<String> nodes = Cast.setOf("a", "b");
    var owners =
        new Owners(
            new TreeMap<>(Map.of(IP, owner)),
            new TreeSet<>(),
            Cast.plan(nodes),
            nodes,
            false,
            Set.of());
    return ElectionState.NONE.next(owners, true, false, draining, Set.of(), Mandate.NONE);
  }

  private static List<String> commands(
      CommandScheduler<String> scheduler, String owner, Set<ServiceIp> draining) {
    var starts = scheduler.update(election(owner, draining), true, 0, 0);
    starts.forEach(it -> scheduler.ended(it, true));
    return starts.stream().map(it -> it.run().change().owned() ? "onClaim" : "onRelease").toList();
  }
}
