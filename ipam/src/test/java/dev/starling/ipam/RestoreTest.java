package dev.starling.ipam;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.Service.FamilyPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Services and claims that come back from a backup, with new uids and without a status. */
class RestoreTest {
  private final ApiServerModel server = new ApiServerModel();
  private Watcher speaker = new Watcher(server, AllocatorRole.LEADER, 0);
  private long now;

  private void run(long millis) {
    now = speaker.runUntil(now, now + millis * 1_000_000, server::serve);
  }

  private Draft create(Draft service) {
    server.create(service);
    return service;
  }

  @BeforeEach
  void createPools() {
    server.pools(pool("lan", "10.0.0.1-10.0.0.4", "fd00::1-fd00::4"), pool("more", "10.0.1.1"));
    run(1_000);
  }

  private static void claim(ApiServerModel server, String ip, String... names) {
    List<Claim.Holder> holders = new ArrayList<>();
    for (String name : names) {
      holders.add(new Claim.Holder(service(name).key(), "before-" + name, 7));
    }
    server.serve(new Request.CreateClaim(ServiceIp.of(ip), holders));
  }

  private static Draft restored(String name) {
    return service(name).annotated(Annotations.FROM_POOL, "lan");
  }

  @Test
  void speakersThatStartAfterARestoreGiveEachServiceTheIpOfItsClaim() {
    claim(server, "10.0.0.3", "a");
    claim(server, "fd00::2", "a");
    claim(server, "10.0.0.2", "tcp", "udp");
    claim(server, "10.0.0.1", "c");
    claim(server, "10.0.1.1", "d");
    List<Draft> all =
        List.of(
            service("new"),
            service("d"),
            service("a")
                .stack(FamilyPolicy.REQUIRE_DUAL_STACK, AddressFamily.IPV4, AddressFamily.IPV6),
            service("udp").sharing("k", 53),
            service("tcp").sharing("k", 54),
            service("c"));
    all.forEach(server::create);
    speaker = new Watcher(server, AllocatorRole.LEADER, now);
    run(0);
    assertThat(all)
        .extracting(service -> service.ips.toString())
        .containsExactly(
            "[10.0.0.4]",
            "[10.0.1.1]",
            "[10.0.0.3, fd00::2]",
            "[10.0.0.2]",
            "[10.0.0.2]",
            "[10.0.0.1]");
    assertThat(server.claims.toString()).doesNotContain("before-");
  }

  @Test
  void aClaimWaitsTenMinutesForItsService() {
    claim(server, "10.0.0.1", "late");
    claim(server, "10.0.0.2", "never");
    Draft fresh = create(service("new"));
    run(590_000);
    assertThat(fresh.ips).isEqualTo(ips("10.0.0.3"));
    Draft late = create(service("late"));
    run(0);
    assertThat(late.ips).isEqualTo(ips("10.0.0.1"));
    assertThat(server.claims).hasSize(3);
    run(10_000);
    assertThat(server.claims).containsOnlyKeys(ips("10.0.0.1", "10.0.0.3"));
    assertThat(speaker.allocator.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aHeldIpGoesToARequestOrWhenThePoolHasNoOther() {
    claim(server, "10.0.0.1", "gone");
    claim(server, "10.0.1.1", "gone-too");
    Draft requesting = create(service("a").requesting("10.0.0.1"));
    Draft last = create(service("b").fromPool("more"));
    run(1_000);
    assertThat(requesting.ips).isEqualTo(ips("10.0.0.1"));
    assertThat(last.ips).isEqualTo(ips("10.0.1.1"));
  }

  @Test
  void aServiceWaitsThirtySecondsForItsClaim() {
    Draft first = create(restored("a"));
    Draft unclaimed = create(restored("b"));
    run(25_000);
    claim(server, "10.0.0.3", "a");
    run(2_000);
    assertThat(first.ips).isEqualTo(ips("10.0.0.3"));
    assertThat(unclaimed.ips).isEmpty();
    run(4_000);
    assertThat(unclaimed.ips).isEqualTo(ips("10.0.0.1"));
    assertThat(server.notices)
        .extracting(EventNotice::reason)
        .containsExactly("AwaitingClaim", "AwaitingClaim", "IPAllocated", "IPAllocated");
  }

  @Test
  void aServiceThatRecordsItsIpNeedsNoClaimAndTakesNoOthersIp() {
    Draft holder = create(service("holder"));
    run(0);
    claim(server, "10.0.0.2", "claimed");
    Draft alone = create(restored("alone").noted(Annotations.ASSIGNED, "10.0.0.4"));
    Draft copy = create(restored("copy").noted(Annotations.ASSIGNED, "10.0.0.1,10.0.0.2,junk"));
    Draft claimed = create(restored("claimed").noted(Annotations.ASSIGNED, "10.0.0.3"));
    run(2_000);
    assertThat(List.of(holder, claimed, copy, alone))
        .flatExtracting(service -> service.ips)
        .isEqualTo(ips("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4"));
  }

  @Test
  void aClaimThatIsRestoredAfterItsReleaseHoldsItsIpAgain() {
    Draft old = create(service("b"));
    run(0);
    server.delete(old.key());
    run(Restores.RETENTION.toMillis());
    claim(server, "10.0.0.1", "b");
    Draft fresh = create(service("new"));
    run(0);
    assertThat(fresh.ips).isEqualTo(ips("10.0.0.2"));
  }

  /** Three allocators race, pause and crash during the restore. */
  @Test
  void noHistorySwapsTheIpsOfARestore() {
    for (long seed : Seeds.of(200)) {
      var simulation = new Simulation(seed, Shortcut.NONE, true);
      ApiServerModel api = simulation.server;
      api.delete(service("s0").key());
      api.pools(pool("lan", "10.0.0.1-10.0.0.16"));
      var steps = new ArrayDeque<>(restore(api, new Random(seed)));
      simulation.run(
          () -> {
            if (!steps.isEmpty()) {
              steps.remove().run();
            }
          });
      assertThat(steps).isEmpty();
      simulation.settle(false);
      for (int i = 1; i <= 6; i++) {
        assertThat(requireNonNull(api.services.get(service("r" + i).key())).ips)
            .as("seed %s", seed)
            .isEqualTo(ips("10.0.0." + i));
      }
      assertThat(api.list()).allMatch(service -> !service.ips().isEmpty());
      assertThat(api.claims.toString()).as("seed %s", seed).doesNotContain("before-");
    }
  }

  /** A Service that records its IP comes at any time, and any other after its claim. */
  private static List<Runnable> restore(ApiServerModel api, Random random) {
    List<Runnable> steps = new ArrayList<>();
    List<Runnable> later = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      String ip = "10.0.0." + i;
      Draft service = restored("r" + i);
      steps.add(() -> claim(api, ip, service.name));
      if (random.nextBoolean()) {
        (random.nextBoolean() ? steps : later)
            .add(() -> api.create(service.noted(Annotations.ASSIGNED, ip)));
      } else {
        later.add(() -> api.create(service));
      }
      later.add(() -> api.create(service("new-" + ip)));
    }
    Collections.shuffle(steps, random);
    Collections.shuffle(later, random);
    steps.addAll(later);
    return steps;
  }
}
