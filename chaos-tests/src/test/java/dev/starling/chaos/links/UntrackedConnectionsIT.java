package dev.starling.chaos.links;

import static dev.starling.chaos.links.KernelHost.IPS;
import static dev.starling.chaos.links.KernelHost.IPV4;
import static dev.starling.chaos.links.KernelHost.IPV6;
import static dev.starling.chaos.links.KernelHost.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Command;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains of the connections that conntrack alone would lose, on real kernels. */
@Tag("connections")
@Tag("light")
class UntrackedConnectionsIT extends KernelCase {
  private static final String NOTRACK =
      """
      table inet raw {
        chain inbound { type filter hook prerouting priority raw; meta l4proto tcp notrack; }
        chain outbound { type filter hook output priority raw; meta l4proto tcp notrack; }
      }
      """;

  @Test
  void underANotrackRuleARingKeepsCountsAndResetsDespiteBoundListeners() throws IOException {
    List<KernelHost> ring = List.of(start("n1"), start("n2"), start("n3"));
    List<Stream> streams = new ArrayList<>();
    for (KernelHost host : ring) {
      host.run("nft", NOTRACK);
      streams.addAll(connect(host));
    }
    KernelHost owner = ring.getLast();
    for (int i = 0; i < 3; i++) {
      ring.get(i).forward(ring.get(i).hops(3, ring.get((i + 1) % 3), null));
    }
    streams.addAll(connect(owner));
    for (ServiceIp ip : IPS) {
      opened.add(owner.namespace.call(() -> new ServerSocket(PORT, 1, ip.address())));
    }
    assertAlive(streams);
    owner.forward(owner.hops(3, ring.getFirst(), null));
    assertAlive(streams);
    assertCounts(ring.getFirst(), 1);
    assertThat(listed(owner)).hasSize(4);
    assertLoadsAtBoot(owner);

    owner.forward(owner.hops(2, ring.get(1), null));
    assertReset(streams.subList(0, 2));
    assertAlive(streams.subList(2, 8));
  }

  @Test
  void aConnectionOfWhichConntrackHasSeenOnlyTheClientIsKept() throws IOException {
    // A plan comes later, because its test of the kernel turns conntrack on for a moment.
    var old = new KernelHost("n1", lab.network().node("n1"), false);
    opened.add(() -> old.worker.close(System.nanoTime()));
    addAddresses(old);
    List<Stream> streams = connect(old);
    old.run(
        "nft",
        "table inet t { chain i { type filter hook input priority 0; ct state new; };"
            + " chain o { type filter hook output priority raw; notrack; }; }");
    // Conntrack sees only the client's bare ACK, as when it is turned on just then.
    assertServerReaches(streams);
    Supplier<Long> unreplied =
        () ->
            old.run("cat", "/proc/net/nf_conntrack")
                .lines()
                .filter(it -> it.matches(".*ESTABLISHED.*UNREPLIED.*"))
                .count();
    soon().until(() -> unreplied.get() == 2);
    old.plan(IPS);
    old.worker.begin();
    soon().until(() -> unreplied.get() == 0);
    old.run("nft", "flush chain inet t o");

    KernelHost owner = start("n2");
    owner.forward(owner.hops(2, old, null));
    old.forward(old.hops(2, owner, null));
    routeTo(owner);
    assertAlive(streams);
  }

  @Test
  void connectionsOlderThanTheTableAreCountedAndKeptWhoeverSpeaksFirst() throws IOException {
    var old = new KernelHost("n1", lab.network().node("n1"), false);
    opened.add(() -> old.worker.close(System.nanoTime()));
    addAddresses(old);
    List<Stream> pushed = connect(old);
    List<Stream> idle = connect(old);
    old.run(
        "nft", "table inet t { chain c { type filter hook input priority 0; ct state new; }; }");
    assertServerReaches(pushed);
    old.plan(IPS);
    old.worker.begin();
    assertCounts(old, 2);
    assertThat(listed(old)).hasSize(4);
    soon()
        .until(
            () ->
                old.run("cat", "/proc/net/nf_conntrack")
                        .lines()
                        .filter(it -> it.contains("ESTABLISHED"))
                        .count()
                    == 4);

    KernelHost owner = start("n2");
    owner.forward(owner.hops(2, old, null));
    old.forward(old.hops(2, owner, null));
    routeTo(owner);
    assertAlive(pushed);
    assertAlive(idle);
    assertThat(listed(old)).hasSize(4);
  }

  @Test
  void aConnectionWhoseEndConntrackHasMissedIsNotCounted() throws IOException {
    KernelHost host = start("n1");
    host.forward(Map.of());
    connect(host);
    List<Stream> lost = connect(host);
    assertAlive(lost);
    assertCounts(host, 2);
    host.run(
        "nft",
        "table inet t { chain c { type filter hook output priority raw; tcp flags rst drop; }; }");
    for (Stream each : lost) {
      each.server().setSoLinger(true, 0);
      each.server().close();
    }
    assertThat(host.run("cat", "/proc/net/nf_conntrack").lines())
        .filteredOn(it -> it.contains("ESTABLISHED"))
        .hasSize(4);
    assertCounts(host, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 0})
  void aSegmentOutsideTheWindowResetsNoDrainedConnection(int loose) throws IOException {
    KernelHost old = start("n1");
    KernelHost owner = start("n2");
    for (KernelHost host : List.of(old, owner)) {
      host.run("sh", "-c", "echo " + loose + " >/proc/sys/net/netfilter/nf_conntrack_tcp_loose");
    }
    List<Stream> streams = connect(old);
    owner.forward(owner.hops(2, old, null));
    old.forward(old.hops(2, owner, null));
    // The count follows the worker's changes to conntrack.
    assertCounts(old, 1);
    routeTo(owner);
    // One of the two numbers is ahead of the window, which every kernel calls invalid.
    for (String sequence : List.of("0", "0x80000000")) {
      for (int i = 0; i < 2; i++) {
        String once =
            """
          flush ruleset
          table %s t { chain c { type filter hook output priority 0;
            tcp flags psh numgen inc mod 1000 0 tcp sequence set %s; }; }
          """
                .formatted(i == 0 ? "ip" : "ip6", sequence);
        Command.run(client.command(List.of("nft", once)));
        assertAlive(streams.subList(i, i + 1));
      }
    }
  }

  @Test
  void aClientOnTheHostThatGainsTheIpIsServedOnAndResetOnceNoHostKnowsIt() throws IOException {
    KernelHost old = start("n1");
    KernelHost owner = start("n2");
    KernelHost stranger = start("n3");
    owner.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter");
    owner.namespace.ip("address flush dev lo scope global");
    IPS.forEach(ip -> owner.namespace.ip("route add " + ip + " via " + old.address(ip.isIpv6())));
    List<Stream> asking = connect(old, owner.namespace);
    List<Stream> waiting = connect(old, owner.namespace);
    owner.plan(IPS, AddressMode.OWNER);
    owner.forward(owner.hops(2, old, null));
    old.forward(old.hops(2, owner, null));
    IPS.forEach(ip -> owner.namespace.ip("route delete " + ip));
    addAddresses(owner);

    assertAlive(asking);
    assertServerReaches(waiting);
    assertAlive(waiting);
    List<Stream> fresh = connect(owner, owner.namespace);
    assertAlive(fresh);
    assertCounts(old, 2);
    // Only these would break if the address left again.
    assertCounts(owner, 1);
    assertLoadsAtBoot(owner);

    stranger.forward(stranger.hops(2, owner, null));
    owner.forward(owner.hops(2, stranger, null));
    assertReset(asking);
    assertAlive(fresh);
    owner.forward(Map.of());
    soon().untilAsserted(() -> assertThat(owner.ruleset()).doesNotContain("set ", "resets"));
  }

  private static void assertServerReaches(List<Stream> streams) throws IOException {
    for (Stream each : streams) {
      each.server().getOutputStream().write(9);
      assertThat(each.client().getInputStream().read()).isEqualTo(9);
    }
  }

  private static void assertCounts(KernelHost host, int each) {
    host.worker.ask(new KernelRequest.Watch(IPS, Set.of()));
    host.expect(new KernelReport.Counted(Map.of(IPV4, each, IPV6, each)));
  }

  /** Returns what {@code reset} would replicate. */
  private static List<Conntrack.Connection> listed(KernelHost host) {
    List<Conntrack.Connection> all = new ArrayList<>();
    try (var conntrack = new Conntrack()) {
      assertThat(host.namespace.call(() -> conntrack.forEachOpen(IPS, all::add))).isTrue();
    }
    assertThat(all).allMatch(it -> it.servicePort() == PORT && IPS.contains(it.service()));
    return all;
  }
}
