package dev.starling.ipam;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The addresses of {@code spec.externalIPs}. */
class ExternalIpsTest {
  private final ApiServerModel server = new ApiServerModel();
  private final Watcher speaker = new Watcher(server, AllocatorRole.LEADER, 0);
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
    server.pools(pool("lan", "10.0.0.1-10.0.0.5"), pool("more", "10.0.1.1-10.0.1.3"));
    run(1_000);
  }

  private List<String> findings() {
    return speaker.allocator.status().findings().stream()
        .map(it -> it.service().name() + " " + it.cause().word() + ": " + it.text())
        .toList();
  }

  @Test
  void anExternalIpOfAnyServiceGoesToNoOtherUntilItIsRemoved() {
    Draft plain = create(service("plain").ofAnotherType().external("10.0.0.1", "10.9.9.9"));
    create(service("classed").external("10.0.0.2").with(it -> it.loadBalancerClass = "other"));
    Draft shop = create(service("shop"));
    Draft asking = create(service("asking").requesting("10.0.0.1"));
    run(0);
    assertThat(shop.ips).isEqualTo(ips("10.0.0.3"));
    assertThat(findings())
        .satisfiesExactly(
            it -> assertThat(it).endsWith("Service default/plain has 10.0.0.1 in spec.externalIPs"),
            it -> assertThat(it).startsWith("plain externalIP:").endsWith("is not LoadBalancer"));
    assertThat(speaker.allocator.status().findings())
        .extracting(AssignmentFinding::pending)
        .containsExactly(true, false);
    server.delete(plain.key());
    run(0);
    assertThat(asking.ips).isEqualTo(ips("10.0.0.1"));
    assertThat(findings()).isEmpty();
  }

  @Test
  void theSettingAddsAndRemovesTheAddressAndMovesNoOther() {
    Draft gateway = create(service("gateway").external("10.0.1.3").holding("more", "10.0.1.1"));
    run(0);
    assertThat(findings()).singleElement().asString().endsWith("kubernetes.externalIPs is off");
    assertThat(server.notices).singleElement().matches(EventNotice::warning);
    server.externalIps = true;
    run(0);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.1", "10.0.1.3"));
    assertThat(findings()).isEmpty();
    server.touch(gateway.external("10.0.1.2"));
    run(1_000);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.1", "10.0.1.2"));
    server.touch(gateway.requesting("malformed"));
    server.externalIps = false;
    run(1_000);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.1"));
  }

  @Test
  void aNewServiceUsesUpNoFurtherAddress() {
    server.externalIps = true;
    Draft gateway = create(service("gateway").external("10.0.1.3", "10.0.1.2"));
    run(1_000);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.3", "10.0.1.2"));
    server.pools(pool("lan", "10.0.0.1"), pool("more", "10.0.1.3"));
    run(4_000);
    assertThat(gateway.ips).hasSize(2);
    run(2_000);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.3"));
    assertThat(findings()).singleElement().asString().contains("externalIPOutsidePools");
  }

  @Test
  void anAddressOfAnotherPoolComesWithThatPool() {
    server.externalIps = true;
    Draft gateway = create(service("gateway").holding("lan", "10.0.0.1").external("10.0.1.3"));
    run(0);
    assertThat(findings()).singleElement().asString().endsWith("metallb.io/address-pool to more");
    server.touch(gateway.fromPool("more"));
    run(0);
    assertThat(gateway.ips).isEqualTo(ips("10.0.1.3"));
    assertThat(findings()).isEmpty();
  }

  @Test
  void namingAnAddressTakesItFromNoNodeServiceOrClosedPool() {
    server.externalIps = true;
    var scope = new Pool.Scope(0, Set.of("shop"), List.of(), List.of());
    var closed =
        new Pool("closed", "", pool("closed", "10.0.2.1").ranges(), true, false, scope, "");
    server.pools(pool("lan", "10.0.0.1-10.0.0.9"), closed);
    speaker.allocator.accept(
        new AllocatorInput.NetworkChanged(
            new NodeNetwork(Set.copyOf(ips("10.0.0.9", "10.9.9.9")), Set.of())),
        now);
    Draft old = create(service("a-old"));
    Draft holder = create(service("holder").requesting("10.0.0.8"));
    create(service("z-plain").ofAnotherType().external("10.0.0.7"));
    run(0);
    server.touch(old.external("10.0.0.8"));
    create(service("b").external("10.0.0.9"));
    create(service("c").external("10.0.0.7"));
    create(service("d").external("10.0.2.1"));
    create(service("e").external("10.9.9.9"));
    run(60_000);
    assertThat(holder.ips).isEqualTo(ips("10.0.0.8"));
    assertThat(server.list())
        .allMatch(it -> Collections.disjoint(it.ips(), it.spec().externalIps()));
    assertThat(findings())
        .satisfiesExactly(
            it -> assertThat(it).contains("Service default/holder has 10.0.0.8"),
            it -> assertThat(it).contains("address of a node"),
            it -> assertThat(it).contains("default/z-plain has 10.0.0.7 in spec.externalIPs"),
            it -> assertThat(it).contains("excludes namespace default"),
            it -> assertThat(it).contains("not LoadBalancer"));
  }

  /** Three allocators race, pause and crash while Services come, go and lose their annotations. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noHistoryGivesAnOlderServicesExternalIpAway(boolean allowed) {
    int announced = 0;
    for (long seed : Seeds.of(200)) {
      var simulation = new Simulation(seed, Shortcut.NONE, true);
      ApiServerModel api = simulation.server;
      api.externalIps = allowed;
      api.pools(pool("main", "10.0.0.1-10.0.0.6"));
      String history = "seed " + seed;
      api.onWrite =
          api.onWrite.andThen(
              (service, ips) ->
                  assertThat(api.list())
                      .as(history)
                      .noneMatch(other -> loses(other, service, ips)));
      var random = new Random(seed);
      simulation.run(() -> edit(api, random));
      List<AssignmentFinding> findings = simulation.settle(false).allocator.status().findings();
      for (Service service : api.list()) {
        boolean served =
            !service.isPending() && service.ips().containsAll(service.spec().externalIps());
        assertThat(findings.stream().noneMatch(it -> it.service().equals(service.key())))
            .as("%s: %s", history, service)
            .isEqualTo(served);
        announced += service.ips().size() > 1 ? 1 : 0;
      }
    }
    int histories = Seeds.of(200).length;
    if (histories >= 200) {
      assertThat(announced > histories / 4).isEqualTo(allowed);
    }
  }

  private static boolean loses(Service other, Service service, List<ServiceIp> ips) {
    return Service.BY_AGE.compare(other, service) < 0
        && ips.stream()
            .anyMatch(ip -> !service.ips().contains(ip) && other.spec().externalIps().contains(ip));
  }

  private static void edit(ApiServerModel api, Random random) {
    Draft fresh = service("e" + random.nextInt(5));
    Draft service = api.services.get(fresh.key());
    if (service == null) {
      fresh.externalIps =
          random
              .ints(random.nextInt(3), 1, 7)
              .distinct()
              .mapToObj(i -> ServiceIp.of("10.0.0." + i))
              .toList();
      fresh.loadBalancer = fresh.externalIps.isEmpty() || random.nextInt(4) > 0;
      api.create(fresh);
    } else if (random.nextInt(3) == 0) {
      api.delete(service.key());
    } else {
      api.touch(service.with(it -> it.annotations.clear()));
    }
  }
}
