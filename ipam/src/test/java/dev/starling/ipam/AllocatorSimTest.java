package dev.starling.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dseed=N} replays one history, and {@code -Dseeds=N} runs more. */
class AllocatorSimTest {
  private static final int SEEDS = Seeds.of(500).length;
  private static final int SEEDS_TO_FIND_A_BREACH = 20_000;

  /** A restored Service shares its claim with an obsolete entry. */
  private static final long OBSOLETE_ENTRY_SEED = 342_471_686;

  private static long[] seeds() {
    Long seed = Long.getLong("seed");
    LongStream kept =
        LongStream.concat(
            Stream.of(Shortcut.values()).mapToLong(each -> each.seed),
            LongStream.of(OBSOLETE_ENTRY_SEED));
    return seed != null
        ? new long[] {seed}
        : LongStream.concat(Seeds.first(SEEDS), kept).distinct().toArray();
  }

  @ParameterizedTest(name = "calm: {0}")
  @ValueSource(booleans = {false, true})
  void noIpIsGivenTwiceOrTakenByAccidentAndAllComesToRest(boolean calm) {
    int shared = 0;
    int dualStack = 0;
    int withdrawn = 0;
    for (long seed : seeds()) {
      var simulation = new Simulation(seed, Shortcut.NONE, calm);
      try {
        simulation.run();
        assertSettled(simulation, simulation.settle());
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
      }
      shared += simulation.shared;
      dualStack += simulation.dualStack;
      withdrawn += simulation.withdrawn;
    }
    if (seeds().length >= 100) {
      assertThat(shared).as("writes that shared an IP").isGreaterThan(SEEDS / 5);
      assertThat(dualStack).as("writes of two families").isGreaterThan(SEEDS / 5);
      assertThat(withdrawn).as("withdrawals").isGreaterThanOrEqualTo(calm ? 0 : SEEDS / 10);
    }
  }

  @Test
  void noAddressInUseIsAssignedAndNoServiceIsForgotten() {
    int skipped = 0;
    for (long seed : seeds()) {
      var inUse = Draft.ips(seed % 2 == 0 ? "fd00::1" : "10.0.1.1");
      var simulation = new Simulation(seed, Shortcut.NONE, seed % 3 == 0, inUse);
      ApiServerModel server = simulation.server;
      try {
        simulation.run();
        Watcher leader = simulation.settle(false);
        assertNothingIsLeftToDo(server);
        skipped += leader.allocator.status().findings().toString().contains("a printer") ? 1 : 0;

        server.hosts.clear();
        simulation.rest(leader, 40);
        assertNothingIsLeftToDo(server);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
      }
    }
    if (seeds().length >= 100) {
      assertThat(skipped).as("histories that end short of an address").isGreaterThan(SEEDS / 20);
    }
  }

  /** Three allocators race, lag and crash while Services vanish, return and lose their status. */
  @Test
  void everyNameKeepsItsIpsThroughAForcedSync() {
    int returned = 0;
    for (long seed : seeds()) {
      var simulation = new Simulation(seed, Shortcut.NONE, true);
      ApiServerModel server = simulation.server;
      server.delete(Draft.service("s0").key());
      server.pools(TestPools.pool("lan", "10.0.0.1-10.0.0.16", "fd00::1-fd00::16"));
      IntStream.range(0, 6).forEach(i -> server.create(synced(i)));
      new Watcher(server, AllocatorRole.LEADER, 0).runUntil(0, 1, server::serve);
      Map<ServiceKey, List<ServiceIp>> own =
          server.list().stream().collect(Collectors.toMap(Service::key, Service::ips));
      var random = new SplittableRandom(seed);
      simulation.run(() -> sync(server, random));
      simulation.settle(false);
      for (Service service : server.list()) {
        if (own.containsKey(service.key())) {
          returned++;
          assertThat(service.ips())
              .as("-Dseed=%s: %s", seed, service.key())
              .isEqualTo(own.get(service.key()));
        }
      }
    }
    assertThat(returned).isGreaterThanOrEqualTo(seeds().length / 2);
  }

  private static Draft synced(int number) {
    Draft service = Draft.service("s" + number);
    return number % 2 == 0
        ? service
        : service.stack(
            Service.FamilyPolicy.REQUIRE_DUAL_STACK, AddressFamily.IPV4, AddressFamily.IPV6);
  }

  private static void sync(ApiServerModel server, SplittableRandom random) {
    Draft fresh = synced(random.nextInt(9));
    Draft service = server.services.get(fresh.key());
    if (service == null) {
      server.create(fresh);
    } else if (random.nextInt(4) > 0) {
      server.delete(service.key());
    } else {
      service.annotations.clear();
      server.touch(service.with(it -> it.ips = List.of()));
    }
  }

  private static void assertNothingIsLeftToDo(ApiServerModel server) {
    List<Service> before = server.list();
    new Watcher(server, AllocatorRole.LEADER, 0).runUntil(0, 60_000_000_000L, server::serve);
    // A new leader fences the claim of an allocator that has died, which changes only a version.
    assertThat(server.list().stream().map(AllocatorSimTest::assignment))
        .as("after a restart")
        .isEqualTo(before.stream().map(AllocatorSimTest::assignment).toList());
  }

  private static List<?> assignment(Service service) {
    return List.of(service.uid(), service.ips(), service.annotations(), service.leftovers());
  }

  private static void assertSettled(Simulation simulation, Watcher leader) {
    ApiServerModel server = simulation.server;
    List<Service> services = server.list();
    List<AssignmentFinding> findings = leader.allocator.status().findings();
    for (Service service : services) {
      assertThat(findings.stream().anyMatch(f -> f.pending() && f.service().equals(service.key())))
          .as("a finding says why %s is pending", service)
          .isEqualTo(service.ips().isEmpty());
      assertThat(services)
          .filteredOn(other -> !other.equals(service))
          .filteredOn(other -> !Collections.disjoint(other.ips(), service.ips()))
          .allMatch(
              other ->
                  Simulation.mayShare(service, other) || isKeptBeside(service, other, findings),
              "can share with " + service);
    }
    for (Claim claim : server.claims.values()) {
      assertThat(claim.holders())
          .as("%s", claim)
          .isNotEmpty()
          .allMatch(
              entry ->
                  services.stream()
                      .anyMatch(s -> s.uid().equals(entry.uid()) && s.ips().contains(claim.ip())));
    }
    int before = server.requests.size();
    simulation.rest(leader, 600);
    assertThat(server.requests.subList(before, server.requests.size())).as("at rest").isEmpty();

    int changes = server.serviceLog.size();
    var successor = new Watcher(server, AllocatorRole.LEADER, 0);
    successor.runUntil(0, 60_000_000_000L, server::serve);
    assertThat(server.serviceLog).as("a restart finds nothing to change").hasSize(changes);
    assertThat(successor.allocator.status().pools()).isEqualTo(leader.allocator.status().pools());
  }

  /** After an edit of the key, a Service that can get no other IP stays on its own ports. */
  private static boolean isKeptBeside(
      Service one, Service other, List<AssignmentFinding> findings) {
    return Collections.disjoint(one.spec().ports(), other.spec().ports())
        && findings.stream()
            .filter(it -> it.cause() == AssignmentFinding.Cause.KEPT)
            .anyMatch(it -> it.service().equals(one.key()) || it.service().equals(other.key()));
  }

  static Stream<Shortcut> shortcutsWithASeed() {
    return Stream.of(Shortcut.values()).filter(each -> each.seed > 0);
  }

  @ParameterizedTest
  @MethodSource("shortcutsWithASeed")
  void eachShortcutBreaksAPromise(Shortcut shortcut) {
    boolean calm = shortcut == Shortcut.POOLS_READ_FROM_THE_CACHE;
    String breach = "none";
    for (int seed = shortcut.seed; seed < SEEDS_TO_FIND_A_BREACH && breach.equals("none"); seed++) {
      try {
        new Simulation(seed, shortcut, calm).run();
      } catch (Simulation.Breach e) {
        breach = String.valueOf(e.getMessage());
      }
    }
    assertThat(breach).startsWith(calm ? "renumbered" : "given twice");
  }
}
