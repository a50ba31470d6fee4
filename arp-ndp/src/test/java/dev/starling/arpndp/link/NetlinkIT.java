package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.arpndp.link.HostNetwork.Address;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.arpndp.link.HostNetwork.ManagedAddress;
import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the speaker relies on when it puts an address on {@code lo}. */
class NetlinkIT {
  private final Netlink netlink = new Netlink();
  private NetworkNamespace host;
  private NetworkNamespace client;

  private interface Change {
    void run() throws Exception;
  }

  @BeforeEach
  void connect() {
    Requirements.namespaces();
    host = NetworkNamespace.create();
    client = NetworkNamespace.create();
    host.ip("link", "set", "lo", "up");
    host.connect("eth0", client, "eth0");
    host.ip("address", "add", "192.0.2.1/24", "dev", "eth0");
    client.ip("address", "add", "192.0.2.2/24", "dev", "eth0");
  }

  @AfterEach
  void close() {
    if (client != null) {
      host.close();
      client.close();
    }
  }

  private void onHost(Change change) {
    host.call(
        () -> {
          change.run();
          return true;
        });
  }

  private List<Address> managedAddresses() {
    return host.call(netlink::addresses).stream().filter(Address::managed).toList();
  }

  @ParameterizedTest
  @CsvSource({"192.0.2.100, 192.0.2.2, 192.0.2.1", "2001:db8::100, 2001:db8::101, 2001:db8::1"})
  void anAddressIsLocalIsNoSourceAndLeavesNoRoute(String text, String peer, String own) {
    InetAddress ip = InetAddress.ofLiteral(text);
    host.exec("sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
    host.ip("address", "add", "2001:db8::1/64", "dev", "eth0", "nodad");
    assertThat(host.call(() -> netlink.mayChange() && netlink.hasIpv6())).isTrue();
    assertThat(host.call(() -> netlink.isLocal(ip))).isFalse();

    onHost(() -> netlink.add(ManagedAddress.onLoopback(ip), 5));
    onHost(() -> netlink.add(ManagedAddress.onLoopback(ip), 50));
    assertThat(managedAddresses()).singleElement().matches(address -> address.validSeconds() <= 5);
    await().atMost(Duration.ofSeconds(5)).until(() -> host.call(() -> netlink.isLocal(ip)));
    assertThat(host.exec("ip", "route", "get", peer)).contains("src " + own + " ");
    onHost(() -> netlink.renew(ManagedAddress.onLoopback(ip), 50));
    assertThat(managedAddresses()).singleElement().matches(address -> address.validSeconds() > 40);

    onHost(() -> netlink.remove(ManagedAddress.onLoopback(ip)));
    onHost(() -> netlink.remove(ManagedAddress.onLoopback(ip)));
    assertThat(managedAddresses()).isEmpty();
    assertThat(host.exec("ip", "route", "show", "table", "all")).doesNotContain(text);
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.9, 198.51.100.1, 198.51.100.8, 24",
    "2001:db8::9, 2001:db8::1, 2001:db8::8, 64"
  })
  void aLeaseOnACardBringsItsRouteAndSparesTheHostsOwnAddress(
      String ip, String own, String peer, int length) {
    host.exec("sh", "-c", "echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
    host.exec("sh", "-c", "echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries");
    var address = new ManagedAddress(InetAddress.ofLiteral(ip), length, host.index("eth0"), true);
    onHost(() -> netlink.add(address, 50));
    assertThat(host.exec("ip", "route", "get", peer)).contains("src " + ip + " ");
    host.ip("address", "add", own + "/" + length, "dev", "eth0", "nodad");
    onHost(() -> netlink.renew(address, 90));
    assertThat(managedAddresses())
        .singleElement()
        .matches(it -> it.prefixLength() == length && it.validSeconds() > 50);
    onHost(() -> netlink.remove(address));
    assertThat(managedAddresses()).isEmpty();
    assertThat(host.exec("ip", "route", "get", peer)).contains("src " + own + " ");
  }

  @Test
  void theSysctlsOfALinkAreSetAndRead() {
    int card = host.index("eth0");
    Arp all = host.call(netlink::arpOfAll);
    onHost(() -> netlink.setArp(card, new Arp(1, 2)));
    onHost(() -> netlink.setArp(card + 100, new Arp(1, 2)));
    String folder = "/proc/sys/net/ipv4/conf/eth0/";
    assertThat(host.exec("cat", folder + "arp_ignore", folder + "arp_announce").lines())
        .containsExactly("1", "2");
    assertThat(host.call(netlink::devices))
        .contains(new HostNetwork.Device(card, "eth0", true, new Arp(1, 2)));
    assertThat(host.call(netlink::arpOfAll)).isEqualTo(all);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, false", "2, false", "3, false", "4, true", "9, true"})
  void theKernelAnswersForTheAddressUnlessArpIgnoreHasADefinedValue(int ignore, boolean answers) {
    host.exec("sh", "-c", "echo " + ignore + " > /proc/sys/net/ipv4/conf/all/arp_ignore");
    int card = host.index("eth0");
    onHost(() -> netlink.setArp(card, new Arp(Math.min(ignore, 1), 2)));
    onHost(() -> netlink.add(ManagedAddress.onLoopback(InetAddress.ofLiteral("192.0.2.100")), 30));
    // The replies keep their order, so the second shows that the first request was handled.
    for (String target : List.of("192.0.2.100", "192.0.2.1")) {
      client.call(
          () -> {
            try (DatagramSocket socket = new DatagramSocket()) {
              socket.send(new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral(target), 9));
              return true;
            }
          });
    }
    await().atMost(Duration.ofSeconds(5)).until(() -> isResolved("192.0.2.1"));
    assertThat(isResolved("192.0.2.100")).isEqualTo(answers);
  }

  private boolean isResolved(String ip) {
    return client.exec("ip", "neighbour", "show", ip).contains("lladdr");
  }
}
