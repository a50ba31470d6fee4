package dev.starling.ipam;

import static dev.starling.ipam.Draft.ips;
import static dev.starling.ipam.Draft.service;
import static dev.starling.ipam.TestPools.pool;
import static dev.starling.ipam.TestPools.ranked;
import static dev.starling.ipam.model.AddressFamily.IPV4;
import static dev.starling.ipam.model.AddressFamily.IPV6;
import static dev.starling.ipam.model.Service.FamilyPolicy.PREFER_DUAL_STACK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Service;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An IP stays with its Service's name through an absence, a conflict or an empty status. */
class MemoryTest {
  private final ApiServerModel server = new ApiServerModel();
  private Watcher speaker = new Watcher(server, AllocatorRole.LEADER, 0);
  private long now;

  @BeforeEach
  void createPool() {
    server.pools(pool("lan", "10.0.0.1-10.0.0.3", "fd00::1-fd00::3"));
    run(1_000);
  }

  private void run(long millis) {
    now = speaker.runUntil(now, now + millis * 1_000_000, server::serve);
  }

  private Draft create(Draft service) {
    server.create(service);
    run(0);
    return service;
  }

  private void edit(Draft service) {
    server.touch(service);
    run(0);
  }

  private void delete(String name) {
    server.delete(service(name).key());
    run(1_000);
  }

  private void restartIf(boolean restart) {
    if (restart) {
      speaker = new Watcher(server, AllocatorRole.LEADER, now);
    }
  }

  private List<String> findings() {
    return speaker.allocator.status().findings().stream().map(AssignmentFinding::text).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServiceGetsItsLatestIpBackAlsoIfAnotherAllocatorGaveIt(boolean restart) {
    edit(create(service("moved")).requesting("10.0.0.3"));
    create(service("adopted").holding("lan", "10.0.0.2"));
    delete("moved");
    delete("adopted");
    restartIf(restart);
    assertThat(create(service("moved")).ips).isEqualTo(ips("10.0.0.3"));
    assertThat(create(service("adopted")).ips).isEqualTo(ips("10.0.0.2"));
  }

  @Test
  void othersGetAReleasedIpLastForTenMinutesAndTheOldestFirst() {
    List.of("a", "b").forEach(name -> create(service(name)));
    List.of("b", "a").forEach(this::delete);
    run(590_000);
    assertThat(create(service("c")).ips).isEqualTo(ips("10.0.0.3"));
    assertThat(create(service("d")).ips).isEqualTo(ips("10.0.0.2"));
    List.of("c", "d").forEach(this::delete);
    run(600_000);
    assertThat(server.claims).isEmpty();
    assertThat(create(service("c")).ips).isEqualTo(ips("10.0.0.1"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aFreeIpOfAnotherPoolComesFirstUnlessThatPoolRanksLower(int priority) {
    server.pools(ranked(pool("a", "10.0.0.1"), 1), ranked(pool("b", "10.0.1.1"), priority));
    create(service("old"));
    delete("old");
    run(Restores.FIRM_RETENTION.toMillis());
    assertThat(create(service("new")).ips).isEqualTo(ips(priority == 1 ? "10.0.1.1" : "10.0.0.1"));
  }

  @Test
  void whoeverWaitsForADeletedServiceIsDecidedAgainWhenThatReturns() {
    server.pools(pool("lan", "10.0.0.1", "fd00::1"));
    create(service("old"));
    delete("old");
    Draft waiting =
        create(
            service("new")
                .stack(
                    Service.FamilyPolicy.PREFER_DUAL_STACK,
                    AddressFamily.IPV4,
                    AddressFamily.IPV6));
    assertThat(findings()).singleElement().asString().contains("waits a moment");

    assertThat(create(service("old")).ips).isEqualTo(ips("10.0.0.1"));

    assertThat(waiting.ips).isEqualTo(ips("fd00::1"));
    assertThat(findings()).singleElement().asString().contains("no free IPv4 address");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRequestTakesARememberedIpAtOnceAndForGood(boolean external) {
    server.externalIps = true;
    create(service("old"));
    delete("old");
    Draft next = service("next");
    create(external ? next.external("10.0.0.1") : next.requesting("10.0.0.1"));
    assertThat(next.ips).isEqualTo(ips("10.0.0.1"));
    delete("next");
    assertThat(create(service("old")).ips).isEqualTo(ips("10.0.0.2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptiedStatusIsFilledWithTheSameIp(boolean restart) {
    Draft web = create(service("web").holding("lan", "10.0.0.3"));
    for (int i = 0; i < 8; i++) {
      web.annotations.clear();
      server.touch(web.with(it -> it.ips = List.of()));
      restartIf(restart && i > 0);
      assertThat(create(service("other")).ips).isEqualTo(ips("10.0.0.1"));
      assertThat(web.ips).isEqualTo(ips("10.0.0.3"));
      delete("other");
      run(60_000);
    }
  }

  @Test
  void anIpOutlastsTheTimeForWhichItsServiceIsLeftAlone() {
    Draft web = create(service("web").holding("lan", "10.0.0.3"));
    for (int i = 0; i < 6; i++) {
      web.annotations.clear();
      edit(web.with(it -> it.ips = List.of()));
    }
    assertThat(web.ips).isEmpty();
    run(600_000);
    assertThat(web.ips).isEqualTo(ips("10.0.0.3"));
  }

  @Test
  void aForcedSyncInAFullPoolCostsNoIp() {
    server.pools(pool("lan", "10.0.0.1"));
    create(service("ingress"));
    Draft pending = create(service("pending"));
    delete("ingress");
    run(20_000);
    assertThat(create(service("ingress")).ips).isEqualTo(ips("10.0.0.1"));
    run(600_000);
    assertThat(pending.ips).isEmpty();
  }

  @Test
  void noServiceIsRenumberedWhileAPoolIsRefused() {
    Draft web = create(service("web").holding("lan", "10.0.0.3"));
    speaker.allocator.accept(new AllocatorInput.PoolRefused("IPAddressPool rest"), now);
    server.pools(pool("lan", "10.0.0.1"));
    run(600_000);
    assertThat(web.ips).isEqualTo(ips("10.0.0.3"));
    assertThat(findings()).singleElement().asString().endsWith("IPAddressPool rest is refused");
    speaker.allocator.accept(new AllocatorInput.PoolRefused(""), now);
    run(6_000);
    assertThat(web.ips).isEqualTo(ips("10.0.0.1"));
  }

  @Test
  void aMisspeltRequestLeavesTheIp() {
    Draft web = create(service("web").holding("lan", "10.0.0.3"));
    edit(web.fromPool("lna"));
    run(600_000);
    assertThat(web.ips).isEqualTo(ips("10.0.0.3"));
    edit(web.fromPool("lan"));
    assertThat(findings()).isEmpty();
  }

  @Test
  void partnersMayDisagreeForThirtySeconds() {
    Draft tcp = create(service("tcp").sharing("k", 53));
    Draft udp = create(service("udp").sharing("k", 54));
    edit(tcp.with(it -> it.localSelector = Map.of("app", "dns")));
    run(29_000);
    assertThat(findings()).singleElement().asString().contains("after 30 s", "default/udp");
    edit(udp.with(it -> it.localSelector = tcp.localSelector));
    run(60_000);
    assertThat(List.of(tcp.ips, udp.ips)).containsOnly(ips("10.0.0.1"));
    assertThat(findings()).isEmpty();

    edit(udp.sharing("other", 54));
    run(30_000);
    assertThat(List.of(tcp.ips, udp.ips)).containsExactly(ips("10.0.0.1"), ips("10.0.0.2"));
  }

  @Test
  void aServiceThatPrefersDualStackGetsOneRequestedIpAndLosesNoOther() {
    Draft one = create(service("one").stack(PREFER_DUAL_STACK, IPV4, IPV6).requesting("fd00::3"));
    assertThat(one.ips).isEqualTo(ips("fd00::3"));

    Draft both = create(service("both").stack(PREFER_DUAL_STACK, IPV4, IPV6));
    edit(both.requesting("10.0.0.1"));
    assertThat(both.ips).isEqualTo(ips("10.0.0.1", "fd00::1"));
    edit(both.requesting("10.0.0.2"));
    assertThat(both.ips).isEqualTo(ips("10.0.0.2", "fd00::1"));
    delete("both");
    both = create(service("both").stack(PREFER_DUAL_STACK, IPV4, IPV6).requesting("10.0.0.2"));
    assertThat(both.ips).isEqualTo(ips("10.0.0.2", "fd00::1"));
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.1"})
  void aDeletedServiceAndItsSuccessorNameTheFinalizerAndTheRemedy(String request) {
    server.pools(pool("lan", "10.0.0.1"));
    Draft old = create(service("old"));
    Draft next = create(service("next").requesting(request));
    old.leftovers = new Leftovers(List.of(), List.of(Leftovers.K3S_FINALIZER, Leftovers.FINALIZER));
    edit(old);
    run(1_000);
    assertThat(old.leftovers.finalizers()).containsExactly(Leftovers.FINALIZER);
    assertThat(findings())
        .hasSize(2)
        .allMatch(text -> text.contains(Leftovers.FINALIZER + " of a cloud controller"))
        .allMatch(text -> text.contains("kubectl -n default edit service old"));
    assertThat(server.notices).extracting(EventNotice::reason).contains("DeletionBlocked");
    delete("old");
    run(request.isEmpty() ? Restores.FIRM_RETENTION.toMillis() : 0);
    assertThat(next.ips).isEqualTo(ips("10.0.0.1"));
  }
}
