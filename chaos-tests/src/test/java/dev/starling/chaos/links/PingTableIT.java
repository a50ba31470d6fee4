package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Plan;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.PingTable;
import dev.starling.netfilter.footprint.Footprint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** n1 forwards as a Kubernetes node does, and gets the frames for an IP that it does not have. */
@Tag("kubernetes")
@Tag("light")
@ParameterizedClass
@EnumSource(Family.class)
class PingTableIT extends KernelCase {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final KernelHost node = new KernelHost("n1", lab.network().node("n1"), true);
  private final Namespace monitor = lab.network().node("n2");
  private final ServiceIp ip;
  private final ServiceIp own;
  private final Set<Subnet> any;
  private final PingTable table;

  PingTableIT(Family family) {
    ip = ServiceIp.of(family == Family.IPV4 ? "10.77.0.220" : Plan.ipv6Of(220));
    own = addressOf(1);
    any = Set.of(new Subnet(ip, 0));
    table = new PingTable("lab", family);
    opened.add(table);
    node.run(
        "sysctl",
        "net.ipv4.ip_forward=1",
        "net.ipv6.conf.all.forwarding=1",
        "net.ipv4.conf.all.rp_filter=1",
        "net.ipv4.conf.all.send_redirects=1");
    List.of(client, monitor)
        .forEach(it -> it.ip("neigh replace " + ip + " dev eth0 lladdr " + Plan.macOf("n1")));
  }

  @Test
  void allowedSourcesGetOneReplyAndNoSourceGetsARedirect() {
    write(any, null, LONG);
    assertThat(List.of(thrice(client), thrice(node.namespace))).containsOnly(3);
    write(any, own, LONG);
    assertThat(List.of(thrice(client), thrice(node.namespace))).containsOnly(3);
    assertThat(new Ping(client, ip.text(), "-c1 -s4000").finish()).isOne();

    write(Set.of(new Subnet(addressOf(2), ip.isIpv6() ? 127 : 31)), own, LONG);
    assertThat(List.of(thrice(client), thrice(monitor))).containsExactly(0, 3);
    assertLoadsAtBoot(node);
    // kube-proxy in mode ipvs gives each node the IP.
    node.namespace.ip("addr add " + ip + " dev lo");
    assertThat(List.of(thrice(client), thrice(monitor))).containsExactly(0, 3);
    node.namespace.ip("addr del " + ip + " dev lo");

    node.run(
        "nft", "table inet f { chain c { type filter hook prerouting priority raw; notrack; }; }");
    assertThat(thrice(monitor)).isEqualTo(3);
    // A changed payload spoils the checksum, so conntrack finds the request invalid.
    node.run("nft", "add rule inet f c @th,384,32 set 0");
    assertThat(thrice(monitor)).isZero();
    assertThat(Ping.redirectsOf(node.namespace)).isZero();
  }

  @Test
  void aPingThatBeganWithoutTheTableIsAnsweredUntilTheIpExpires() {
    node.run(
        "nft", "table inet f { chain c { type filter hook input priority 0; ct state new; }; }");
    try (var ping = new Ping(client, ip.text(), "-i0.02")) {
      KernelHost.soon().until(() -> Ping.redirectsOf(node.namespace) > 0);
      write(any, own, LONG);
      ping.awaitMoreReplies();
    }
    assertThat(node.namespace.call(table::checkIntact)).isTrue();
    node.run("nft", "flush ruleset");
    assertThat(node.namespace.call(table::checkIntact)).isFalse();
    write(any, own, Duration.ofMillis(100));
    KernelHost.soon().until(() -> thrice(monitor) == 0);
    assertThat(node.remove(Footprint.PING))
        .containsExactly("removed the nftables table starling_ping-lab");
  }

  @Test
  void neitherAFloodNorALargeWriteCostsAMonitorAReply() {
    write(any, own, LONG);
    long lines = node.ruleset().lines().filter(it -> it.contains("ips-")).count();
    try (var ping = new Ping(monitor, ip.text(), "-i0.02")) {
      ping.awaitMoreReplies();
      assertThat(new Ping(client, ip.text(), "-c20000 -l20000").finish()).isBetween(100, 1_999);
      Map<ServiceIp, Set<Subnet>> many = new HashMap<>(Map.of(ip, any));
      for (int i = 0; i < 2_000; i++) {
        var other =
            ServiceIp.of((ip.isIpv6() ? "fd78::%s:%s" : "10.78.%s.%s").formatted(i / 250, i % 250));
        many.put(other, Set.of(new Subnet(other, ip.isIpv6() ? 128 : 32)));
      }
      writeAll(many, own, LONG);
      write(any, own, LONG);
      ping.assertNoGap();
    }
    assertThat(node.ruleset().lines().filter(it -> it.contains("ips-")).count()).isEqualTo(lines);
    assertThat(Ping.redirectsOf(node.namespace)).isZero();
  }

  private ServiceIp addressOf(int machine) {
    return ServiceIp.of(ip.isIpv6() ? Plan.ipv6Of(machine) : Plan.ipv4Of(machine));
  }

  private int thrice(Namespace from) {
    return Ping.thrice(from, ip.text());
  }

  private void write(Set<Subnet> sources, @Nullable ServiceIp to, Duration lifetime) {
    writeAll(Map.of(ip, sources), to, lifetime);
  }

  private void writeAll(
      Map<ServiceIp, Set<Subnet>> sources, @Nullable ServiceIp to, Duration lifetime) {
    node.namespace.call(
        () -> {
          table.write(sources, to, lifetime);
          return lifetime;
        });
  }
}
