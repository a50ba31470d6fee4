package dev.starling.chaos.bgp.adapter;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.model.Timers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One session for each feature, from both sides. A neighbor has the name of BIRD's protocol. */
final class Peers {
  static final long AS = 65_001;
  static final BfdProfile BFD = new BfdProfile(200, 200, 5, false, 50, false, null);

  /** BIRD sends multihop BFD with a TTL of 64, and FRR demands 254 by default. */
  static final BfdProfile FAR_BFD = new BfdProfile(200, 200, 5, true, 50, false, 1);

  /** Every character that means something to FRR's command line. */
  static final String PASSWORD = "!#?a|b$(x)'%s\\|";

  /** The interface has the name of a keyword of FRR's. */
  static final String LINK = "external";

  static final int LISTEN_PORT = 1790;

  static final Neighbor PLAIN = new Draft("plain", "10.0.1.1").password(PASSWORD).build();
  static final Neighbor SIX = new Draft("six", "fd00:2::1").build();
  static final Neighbor INNER =
      new Draft("inner", "10.0.3.1").as(RemoteAs.Dynamic.INTERNAL).port(1179).graceful().build();
  static final Neighbor FAR =
      new Draft("far", "10.8.0.1").localAs(65_009).multihop().source("10.0.1.3").build();
  static final Neighbor DUAL = new Draft("dual", "10.0.4.1").dualStack().build();
  static final Neighbor UNNUMBERED =
      new Draft("unnumbered", new PeerAddress.Link(LINK))
          .as(RemoteAs.Dynamic.EXTERNAL)
          .bfd(BFD)
          .build();

  /** BIRD does not listen on this port, so only its own connection can succeed. */
  static final Neighbor CALLER = new Draft("caller", "10.0.5.1").port(1).build();

  /** Shares its address with a BGP session. */
  static final StaticBfdPeer STATIC = staticPeer("10.0.3.1", false);

  static final StaticBfdPeer STATIC_FAR = staticPeer("10.8.0.2", true);

  static final String BIRD =
      """
      router id 10.0.1.1;
      protocol device {}
      protocol direct { ipv4; ipv6; }
      protocol kernel { ipv4 { export where source != RTS_DEVICE; }; merge paths on; }
      protocol radv { interface "plug" { max ra interval 4; default lifetime 0; }; }
      protocol bfd {
        interface "*" { interval 200 ms; multiplier 5; };
        multihop { interval 200 ms; multiplier 5; };
        neighbor 10.0.5.2 local 10.8.0.2 multihop;
      }
      protocol static { ipv4; route 203.0.113.1/32 via 10.0.3.2 bfd; }
      protocol static { ipv4; route 192.0.2.0/24 blackhole; }
      protocol static { ipv6; route 2001:db8:ffff::/48 blackhole; }
      template bgp node {
        error wait time 0, 0; connect delay time 1; connect retry time 1; passive;
        ipv4 { import all; export where net = 192.0.2.0/24; extended next hop on; };
      }
      protocol bgp plain from node {
        local 10.0.1.1 as 65000; neighbor 10.0.1.2 as 65001; password "%s"; bfd on;
      }
      protocol bgp six from node {
        local fd00:2::1 as 65000; neighbor fd00:2::2 as 65001; bfd on;
        ipv6 { import all; export where source = RTS_STATIC; };
      }
      protocol bgp inner from node {
        local 10.0.3.1 port 1179 as 65001; neighbor 10.0.3.2 as 65001; direct; graceful restart on;
      }
      protocol bgp far from node {
        local 10.8.0.1 as 65000; neighbor 10.0.1.3 as 65009; multihop; bfd on;
      }
      protocol bgp dual from node {
        local 10.0.4.1 as 65000; neighbor 10.0.4.2 external; ipv6 { import all; export none; };
      }
      protocol bgp caller from node {
        local 10.0.5.1 as 65000; neighbor 10.0.5.2 port 1790 as 65001; passive off;
      }
      protocol bgp unnumbered from node {
        local as 65000; neighbor fe80::ff:fe00:2%%plug as 65001; bfd on;
        ipv6 { import all; export none; };
      }
      """
          .formatted(PASSWORD);

  private Peers() {}

  /** Makes both namespaces, with a numbered and an unnumbered link between them. */
  static void wire(Namespace node, Namespace router) {
    for (Namespace each : List.of(node, router)) {
      Command.run(List.of("ip", "netns", "add", each.name()));
      Command.run(each.command(List.of("sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0")));
    }
    node.ip(
        """
        link add name eth0 type veth peer name eth0 netns %1$s
        link add name %2$s address 02:00:00:00:00:02 type veth peer name plug netns %1$s
        link set dev %2$s up
        """
                .formatted(router.name(), LINK)
            + addresses(2)
            + "addr add 10.0.1.3/24 dev eth0\nroute add default via 10.0.1.1\n"
            + "route add 10.8.0.2 via 10.0.5.1\n");
    router.ip(
        addresses(1)
            + "link set dev plug up\naddr add 10.8.0.1/32 dev lo\naddr add 10.8.0.2/32 dev lo\n");
  }

  private static String addresses(int host) {
    return """
    link set lo up
    link set eth0 up
    addr add 10.0.1.%1$s/24 dev eth0
    addr add fd00:2::%1$s/64 dev eth0
    addr add 10.0.3.%1$s/24 dev eth0
    addr add 10.0.4.%1$s/24 dev eth0
    addr add 10.0.5.%1$s/24 dev eth0
    """
        .formatted(host);
  }

  private static StaticBfdPeer staticPeer(String address, boolean multihop) {
    return new StaticBfdPeer(
        new PeerAddress.Ip(ServiceIp.of(address)), null, multihop, multihop ? FAR_BFD : BFD);
  }

  /** Builds a neighbor, or a changed copy of one. */
  static final class Draft {
    private String name;
    private final PeerAddress address;
    private int port = Neighbor.PORT;
    private RemoteAs remoteAs = new RemoteAs.Fixed(65_000);
    private long localAs = AS;
    private @Nullable ServiceIp source;
    private Timers timers = Timers.DEFAULT;
    private @Nullable Password password;
    private boolean multihop;
    private boolean graceful;
    private boolean dualStack;
    private @Nullable BfdProfile bfd;

    Draft(String name, String address) {
      this(name, new PeerAddress.Ip(ServiceIp.of(address)));
    }

    Draft(String name, PeerAddress address) {
      this.name = name;
      this.address = address;
    }

    Draft(Neighbor of) {
      this(of.name(), of.address());
      port = of.port();
      remoteAs = of.remoteAs();
      localAs = of.localAs();
      source = of.source();
      timers = of.timers();
      password = of.password();
      multihop = of.multihop();
      graceful = of.gracefulRestart();
      dualStack = of.dualStack();
      bfd = of.bfd();
    }

    Draft name(String value) {
      name = value;
      return this;
    }

    Draft port(int value) {
      port = value;
      return this;
    }

    Draft as(RemoteAs value) {
      remoteAs = value;
      return this;
    }

    Draft localAs(long value) {
      localAs = value;
      return this;
    }

    Draft source(String value) {
      source = ServiceIp.of(value);
      return this;
    }

    Draft timers(Timers value) {
      timers = value;
      return this;
    }

    Draft password(String value) {
      password = new Password(value);
      return this;
    }

    Draft multihop() {
      multihop = true;
      return this;
    }

    Draft graceful() {
      graceful = true;
      return this;
    }

    Draft dualStack() {
      dualStack = true;
      return this;
    }

    Draft bfd(@Nullable BfdProfile value) {
      bfd = value;
      return this;
    }

    Neighbor build() {
      return new Neighbor(
          name, address, port, remoteAs, localAs, source, timers, password, multihop, graceful,
          dualStack, bfd);
    }
  }
}
