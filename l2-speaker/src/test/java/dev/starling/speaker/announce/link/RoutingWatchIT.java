package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.jna.NativeLibrary;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.NetlinkRouting;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.core.health.linkcheck.ReplyPath;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.loop.EventQueue;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real routing tables. Each case moves its own thread into a new network namespace. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RoutingWatchIT {
  private static final int CLONE_NEWNET = 0x4000_0000;
  private static final int INDEX = 10;
  private static final String NO_SUBNET_ROUTE = "route del 192.0.2.0/24 dev eth0";

  private final List<Event> events = new ArrayList<>();
  private final RoutingWatch watch = new RoutingWatch(new NetlinkRouting(), events::add);
  private final Port port = port();
  private long nowNanos;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      no default route | link set lo up
      a gateway | route add default via 192.0.2.1
      a dead management network | route add default via 10.0.0.1; link set far1 down
      local neighbours, as with IPVS | addr add 192.0.2.10 dev lo; addr add 192.0.2.9 dev lo
      a local range | route add local 192.0.2.0/25 dev lo
      a banned neighbour | route add blackhole 192.0.2.10
      a filter for bogons | route add blackhole 203.0.113.0/24; route add default via 192.0.2.1
      Cilium's rules | rule add pref 100 table local; rule del pref 0; rule add fwmark 2 table 4
      a dead spare card | addr add 192.0.2.21/24 dev eth1; link set far1 down
      a live first card | route prepend 192.0.2.0/24 dev eth1
      a table for the card | rule add from 192.0.2.11 table 7; route flush dev eth0
      one for the IP | rule add from 192.0.2.100 table 7; route flush dev eth0
      """)
  void aHostThatCanReplyHasNoFault(String name, String commands)
      throws IOException, InterruptedException {
    enterHost();
    ip("addr add 192.0.2.100 dev lo; route add 192.0.2.0/24 dev eth0 table 7;" + commands);

    assertThat(confirmedFaults()).as(name).isEmpty();
  }

  @Test
  void aRouteThatIsReplacedIsNotLost() throws IOException, InterruptedException {
    enterHost();
    look();
    ip(NO_SUBNET_ROUTE);
    look();
    ip("route add 192.0.2.0/24 dev eth0");
    look();
    assertThat(events).isEmpty();

    ip(NO_SUBNET_ROUTE);
    assertThat(confirmedFaults()).containsExactly(new ReplyPath.NoRoute());
  }

  @Test
  void aDefaultRouteIsLostUntilAnyOtherWorks() throws IOException, InterruptedException {
    enterHost();
    ip("route add default via 192.0.2.1");
    look();
    ip("route del default");
    assertThat(confirmedFaults()).containsExactly(new ReplyPath.NoDefaultRoute());

    ip("route add default via 10.0.0.1");
    assertThat(confirmedFaults()).isEmpty();
  }

  @Test
  void aDeadFirstCardIsAFaultWithOrWithoutTheIpUntilTheKernelSkipsIt()
      throws IOException, InterruptedException {
    enterHost();
    ip("rule add from 192.0.2.11 table 7; route add 192.0.2.0/24 dev eth0 table 7");
    ip("route prepend 192.0.2.0/24 dev eth1; link set far1 down");
    Awaitility.await().pollInSameThread().until(() -> !confirmedFaults().isEmpty());
    ip("addr add 192.0.2.100 dev lo");
    assertThat(confirmedFaults()).containsExactly(new ReplyPath.Via("eth1", false));

    Files.writeString(Path.of("/proc/sys/net/ipv4/conf/all/ignore_routes_with_linkdown"), "1");
    assertThat(confirmedFaults()).isEmpty();
  }

  @Test
  void ipv6WaitsWhileEveryLinkLocalAddressIsTentative() throws IOException, InterruptedException {
    enterHost();
    Files.writeString(Path.of("/proc/sys/net/ipv6/conf/eth0/disable_ipv6"), "0");
    Files.writeString(Path.of("/proc/sys/net/ipv6/conf/eth0/dad_transmits"), "100");
    ip("addr add fe80::1/64 dev eth0");
    assertThat(look().tentative()).isTrue();

    ip("addr add fe80::2/64 dev eth0 nodad");
    Awaitility.await().pollInSameThread().until(() -> !look().tentative());
  }

  private List<ReplyPath.Route> confirmedFaults() {
    look();
    return look().routes().values().stream().filter(ReplyPath.Route::fails).toList();
  }

  private ReplyPath look() {
    nowNanos += RoutingWatch.CONFIRM_NANOS;
    watch.inspect(List.of(port), true, nowNanos);
    return !events.isEmpty() && events.getLast() instanceof Event.ReplyPathsChanged last
        ? last.paths().getOrDefault("eth0", ReplyPath.DIRECT)
        : ReplyPath.DIRECT;
  }

  private static Port port() {
    var radar = new LinkRadar("eth0", new EventQueue(() -> 0, _ -> {}), () -> 0);
    var responder = new Responder(() -> 0, () -> 0, radar, Responder.answerLimit());
    Port port = new Port("eth0", new FakeOpener(), responder, (_, _, _) -> {});
    var ips = new TreeSet<>(List.of(ServiceIp.of("192.0.2.100"), ServiceIp.of("2001:db8::100")));
    port.configure(new LinkAddresses(ips, ips, false), List.of());
    var own = List.of(new LinkInfo.Assigned(InetAddress.ofLiteral("192.0.2.11"), 24));
    var mac = new MacAddress(0x020000000001L);
    port.seen(new LinkInfo("eth0", true, INDEX, true, true, 0, mac, false, "", 1500, own), 0);
    return port;
  }

  private static void enterHost() throws IOException, InterruptedException {
    assertThat(Thread.currentThread().getName()).as("a thread of its own").isNotEqualTo("main");
    int result =
        NativeLibrary.getInstance("c")
            .getFunction("unshare")
            .invokeInt(new Object[] {CLONE_NEWNET});
    assumeTrue(result == 0 || Boolean.parseBoolean(System.getenv("CI")), "namespaces need root");
    assertThat(result).as("unshare").isZero();
    ip("link add eth0 index " + INDEX + " type veth peer name far0");
    ip(
        """
        link set lo up; link set eth0 addrgenmode none; link set eth0 up; link set far0 up
        link add eth1 up type veth peer name far1; link set far1 up
        addr add 192.0.2.11/24 dev eth0; addr add 10.0.0.11/24 dev eth1
        """);
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(
            () ->
                new NetlinkRouting()
                    .cards().values().stream()
                        .allMatch(card -> card.running() || !card.kind().equals("veth")));
  }

  /* A child starts in the namespace of the calling thread. */
  private static void ip(String commands) throws IOException, InterruptedException {
    Process ip = new ProcessBuilder("ip", "-batch", "-").redirectErrorStream(true).start();
    try (var in = ip.outputWriter()) {
      in.write(commands.replace(';', '\n') + "\n");
    }
    assertThat(ip.waitFor()).as("%s", ip.inputReader().lines().toList()).isZero();
  }
}
