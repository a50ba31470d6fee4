package dev.starling.ipam;

import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;
import static dev.starling.ipam.TestPools.scoped;
import static dev.starling.ipam.model.Origin.CILIUM;
import static dev.starling.ipam.model.Origin.KUBE_VIP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Three unreliable allocators start beside kube-vip and Cilium, which stop at random times. Users
 * remove leftovers, recreate Services and add others. {@code -Dseed=N} replays one history.
 */
class AdoptionSimTest {
  private static final int SEEDS = Seeds.of(30).length;

  /** An allocator takes one of a pair for kube-vip's, and the other has lost its mark. */
  private static final long HALF_MARKED_PAIR = 100;

  private static final String PIN = "kube-vip.io/loadbalancerIPs";

  @Test
  void noServiceChangesItsIpAndNoneOfARunningLoadBalancerIsWritten() {
    Long only = Long.getLong("seed");
    int recreated = 0;
    LongStream all = LongStream.concat(LongStream.of(HALF_MARKED_PAIR), Seeds.first(SEEDS));
    for (long seed : only != null ? new long[] {only} : all.toArray()) {
      try {
        recreated += new Migration(seed).run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
      }
    }
    assertThat(recreated).as("recreated Services").isGreaterThanOrEqualTo(only == null ? SEEDS : 0);
  }

  /** A Service as it is in Git, and the IPs that it has from its origin. */
  private record Manifest(Supplier<Draft> draft, Origin origin, String ips, boolean fits) {}

  private static final class Migration {
    private final SplittableRandom random;
    private final Simulation simulation;
    private final ApiServerModel server;
    private final Map<String, Manifest> manifests = new TreeMap<>();
    private int recreated;

    Migration(long seed) {
      random = new SplittableRandom(~seed);
      simulation = new Simulation(seed, Shortcut.NONE, true);
      server = simulation.server;
      server.others = Map.of(KUBE_VIP, "it runs", CILIUM, "it runs");
      server.onWrite = this::check;
      Pool old = pool("old", "10.0.2.1-10.0.2.9", "fd00:2::1");
      server.pools(
          pool("main", "10.0.0.1-10.0.0.3"),
          new Pool("old", "", old.ranges(), false, false, null, ""),
          scoped(
              pool("shop", "10.0.3.1"), new Pool.Scope(0, Set.of("shop"), List.of(), List.of())));
      for (int port : List.of(80, 81)) {
        add(KUBE_VIP, "10.0.2.1", true, it -> it.onPort(port).noted(PIN, "10.0.2.1"));
        add(KUBE_VIP, "10.0.2.2", true, it -> it.onPort(port).loadBalancerIp = "10.0.2.2");
        add(
            KUBE_VIP,
            "10.0.2.3",
            true,
            it -> it.onPort(port).noted(PIN, "10.0.2.3").localSelector = Map.of("app", it.name));
        add(
            CILIUM,
            "10.0.2.4",
            true,
            it ->
                it.onPort(port)
                        .noted("io.cilium/lb-ipam-ips", "10.0.2.4")
                        .noted("lbipam.cilium.io/sharing-key", "c")
                        .noted("lbipam.cilium.io/sharing-cross-namespace", "*")
                        .namespace =
                    "team" + port);
        add(KUBE_VIP, "10.0.2.5", false, it -> it.noted(PIN, "10.0.2.5"));
      }
      String three = "10.0.2.6,10.0.2.7,fd00:2::1";
      add(CILIUM, three, true, it -> it.noted("lbipam.cilium.io/ips", three));
      add(KUBE_VIP, "10.0.2.8", false, it -> it.noted(PIN, "10.0.2.9"));
      add(KUBE_VIP, "10.9.9.9", false, it -> it.noted(PIN, "0.0.0.0"));
      add(CILIUM, "10.0.3.1", false, _ -> {});
    }

    private void add(Origin origin, String ips, boolean fits, Consumer<Draft> shape) {
      String name = "m" + manifests.size();
      String type = random.nextBoolean() ? "" : "second";
      Supplier<Draft> draft =
          () -> service(name).with(shape).with(it -> it.loadBalancerClass = type);
      manifests.put(name, new Manifest(draft, origin, ips, fits));
      server.create(draft.get().servedBy(origin, ips.split(",")));
    }

    int run() {
      simulation.run(this::edit);
      server.others = Map.of(KUBE_VIP, "", CILIUM, "");
      Watcher leader = simulation.settle(false);
      List<AssignmentFinding> findings = leader.allocator.status().findings();
      for (Manifest manifest : manifests.values()) {
        Draft service = live(manifest);
        assertThat(service.ips).as("%s", findings).isEqualTo(Draft.ips(manifest.ips.split(",")));
        assertThat(isAccepted(manifest)).as("%s", service.build()).isEqualTo(manifest.fits);
        assertThat(findings.stream().noneMatch(it -> it.service().equals(service.key())))
            .as("%s in %s", service.name, findings)
            .isEqualTo(manifest.fits);
      }
      int requests = server.requests.size();
      simulation.rest(leader, 600);
      assertThat(server.requests).as("at rest").hasSize(requests);
      List<Service> before = server.list();
      new Watcher(server, AllocatorRole.LEADER, 0).runUntil(0, 600_000_000_000L, server::serve);
      assertThat(server.list()).as("after a restart").isEqualTo(before);
      return recreated;
    }

    private Draft live(Manifest manifest) {
      return Objects.requireNonNull(server.services.get(manifest.draft.get().key()));
    }

    private boolean isAccepted(Manifest manifest) {
      return live(manifest).annotations.containsKey(Annotations.ORIGIN);
    }

    private void edit() {
      Manifest manifest = List.copyOf(manifests.values()).get(random.nextInt(manifests.size()));
      Draft service = live(manifest);
      int dice = random.nextInt(4);
      if (dice == 0) {
        Draft other = service("new" + random.nextInt(3));
        server.delete(other.key());
        server.create(random.nextBoolean() ? other : other.onPort(90).noted(PIN, "10.0.0.1"));
      } else if (!"".equals(server.others.get(manifest.origin))) {
        Map<Origin, String> others = new TreeMap<>(server.others);
        others.put(manifest.origin, dice == 1 ? "" : "it runs");
        server.others = others;
      } else if (dice == 1) {
        service.annotations.remove("kube-vip.io/vipHost");
        service.leftovers = Leftovers.NONE;
        server.touch(service);
      } else if (manifests.values().stream()
          .filter(it -> it.ips.equals(manifest.ips))
          .allMatch(this::isAccepted)) {
        recreated++;
        server.delete(service.key());
        server.create(manifest.draft.get());
      }
    }

    private void check(Service service, List<ServiceIp> ips) {
      Manifest manifest = manifests.get(service.key().name());
      if (manifest == null) {
        assertThat(server.list())
            .as("holders of %s", ips)
            .allMatch(it -> Collections.disjoint(it.ips(), ips));
        return;
      }
      assertThat(server.others).as("at a write to %s", service).containsEntry(manifest.origin, "");
      assertThat(ips).as("%s", service).isEqualTo(Draft.ips(manifest.ips.split(",")));
    }
  }
}
