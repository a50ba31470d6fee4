package dev.starling.arpndp.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.netns.NetworkNamespace;
import dev.starling.arpndp.netns.Requirements;
import dev.starling.arpndp.wire.MacAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two hosts (.1 and .2) and a router (.9) on one switch. All have a strict rp_filter. */
class MarkedEchoSocketIT {
  private NetworkNamespace bridge;
  private NetworkNamespace one;
  private NetworkNamespace two;
  private NetworkNamespace router;

  private record Heard(InetAddress source, boolean reply, long message, long stamp) {}

  @BeforeAll
  static void require() {
    Requirements.namespaces();
  }

  @BeforeEach
  void connect() {
    bridge = NetworkNamespace.create();
    bridge.ip("link", "add", "br0", "up", "type", "bridge", "mcast_snooping", "0");
    one = host(1);
    two = host(2);
    router = host(9);
    set(router, "ipv4/ip_forward", 1);
    set(router, "ipv6/conf/all/forwarding", 1);
  }

  private NetworkNamespace host(int number) {
    NetworkNamespace host = NetworkNamespace.create();
    set(host, "ipv4/conf/all/rp_filter", 1);
    set(host, "ipv6/conf/default/accept_dad", 0);
    host.ip("link", "set", "lo", "up");
    // A second link, so that a link-local router is ambiguous.
    host.connect("other", bridge, "unused" + number);
    host.ip("address", "add", "fe80::" + number + "/64", "dev", "other", "metric", "1");
    host.connect("eth0", bridge, "port" + number);
    bridge.ip("link", "set", "port" + number, "master", "br0");
    for (String address : List.of("192.0.2.%d/24", "2001:db8::%d/64", "fe80::%d/64")) {
      host.ip("address", "add", address.formatted(number), "dev", "eth0");
    }
    return host;
  }

  private static void set(NetworkNamespace host, String sysctl, int value) {
    host.exec("sh", "-c", "echo " + value + " >/proc/sys/net/" + sysctl);
  }

  @AfterEach
  void disconnect() {
    List.of(one, two, router, bridge).forEach(NetworkNamespace::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.", "2001:db8::"})
  void thePeerReadsTheRequestAndTheSenderItsReply(String prefix) throws IOException {
    try (MarkedEchoSocket first = open(one, prefix, 1);
        MarkedEchoSocket second = open(two, prefix, 2)) {
      first.send(ip(prefix + 2), -7, 1L << 40);

      assertThat(await(second)).containsExactly(new Heard(ip(prefix + 1), false, -7, 1L << 40));
      assertThat(await(first)).containsExactly(new Heard(ip(prefix + 2), true, -7, 1L << 40));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.", "2001:db8::"})
  void echoesToTheOwnHostAndThoseOfOtherProgramsDoNotCount(String prefix) throws IOException {
    try (MarkedEchoSocket first = open(one, prefix, 1);
        MarkedEchoSocket sameHost = open(one, prefix, 3);
        EchoSocket ping = two.call(() -> new EchoSocket(ip(prefix + 2), 5))) {
      first.send(ip(prefix + 1), 1, 1);
      sameHost.send(ip(prefix + 1), 2, 2);
      assertThat(ping.send(ip(prefix + 1), 3)).isTrue();
      sameHost.send(ip(prefix + 2), 4, 4);
      first.send(ip(prefix + 2), 5, 5);

      assertThat(await(first)).containsExactly(new Heard(ip(prefix + 2), true, 5, 5));
    }
  }

  @ParameterizedTest
  @CsvSource({"192.0.2., -4", "2001:db8::, -6"})
  void aHostWithoutARouteReachesItsNeighbourOnTheLink(String prefix, String family)
      throws IOException {
    two.ip("link", "set", "eth0", "address", "02:00:00:00:00:02");
    one.ip(family, "route", "flush", "dev", "eth0");
    try (MarkedEchoSocket first = open(one, prefix, 1);
        MarkedEchoSocket second = open(two, prefix, 2)) {
      one.call(
          () -> {
            first.sendOnLink(
                "eth0", new MacAddress(0x0200_0000_0002L), ip(prefix + 1), ip(prefix + 2), 7, 8);
            return first;
          });

      assertThat(await(second)).containsExactly(new Heard(ip(prefix + 1), false, 7, 8));
    }
  }

  @ParameterizedTest
  @CsvSource({"192.0.2., 192.0.2.9", "2001:db8::, 2001:db8::9", "2001:db8::, fe80::9"})
  void hostsOnIsolatedPortsHearEachOtherThroughTheRouter(String prefix, String via)
      throws IOException {
    bridge.ip("link", "set", "port1", "type", "bridge_slave", "isolated", "on");
    bridge.ip("link", "set", "port2", "type", "bridge_slave", "isolated", "on");
    try (MarkedEchoSocket first = open(one, prefix, 1);
        MarkedEchoSocket second = open(two, prefix, 2)) {
      // The router answers the first rounds with redirects, which must not end the later ones.
      for (long round = 1; round <= 5; round++) {
        first.send(ip(prefix + 2), 0, round);
        sendVia(one, first, via, prefix + 2, round);
        assertThat(await(second)).containsExactly(new Heard(ip(prefix + 1), false, 8, round));

        sendVia(two, second, via, prefix + 1, round);
        assertThat(await(first)).containsExactly(new Heard(ip(prefix + 2), false, 8, round));
      }
    }
  }

  private static void sendVia(
      NetworkNamespace host, MarkedEchoSocket socket, String via, String to, long stamp) {
    var _ =
        host.call(
            () -> {
              socket.sendVia(ip(via), ip(to), 8, stamp);
              return true;
            });
  }

  private static MarkedEchoSocket open(NetworkNamespace host, String prefix, long sender) {
    return host.call(() -> new MarkedEchoSocket(prefix.contains(":"), sender));
  }

  private static InetAddress ip(String text) {
    return InetAddress.ofLiteral(text);
  }

  private static List<Heard> await(MarkedEchoSocket socket) {
    List<Heard> heard = new ArrayList<>();
    for (int i = 0; i < 1_000 && heard.isEmpty(); i++) {
      LockSupport.parkNanos(5_000_000);
      socket.read(
          (source, echo) ->
              heard.add(new Heard(ip(source), echo.reply(), echo.message(), echo.stamp())));
    }
    return heard;
  }

  private static InetAddress ip(byte[] octets) {
    try {
      return InetAddress.getByAddress(octets);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
