package dev.starling.speaker.config.bgp;

import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Setting.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rows of the section {@code bgp} in the table of settings. */
public final class BgpTable {
  static final long UNSIGNED_32_MAX = 0xffff_ffffL;
  private static final int PORT_MAX = 65_535;
  private static final long TIMER_MILLIS_MAX = 65_535_000;
  private static final int ENTRIES_MAX = 4_096;
  private static final int NODES_MAX = 1_025;
  private static final int PATH_MAX = 4_096;

  /** The path of a Unix socket has at most 107 bytes. */
  private static final int SOCKETS_MAX = 88;

  private static final List<Setting> ROWS = new ArrayList<>();

  static final Setting LOCAL_AS =
      row(
          "localAs",
          Kind.INTEGER,
          "none",
          1,
          UNSIGNED_32_MAX,
          "AS number of the nodes. Required unless every peer has its own `localAs`.");
  static final Setting ROUTER_ID =
      row(
          "routerId",
          Kind.ADDRESS,
          "`bind`, or with IPv6 a hash of `node`",
          0,
          0,
          "BGP identifier of this node, as an IPv4 address. Each node needs its own.");
  static final Setting LISTEN_PORT =
      row(
          "listenPort",
          Kind.INTEGER,
          "none",
          0,
          PORT_MAX,
          "TCP port on which the node accepts sessions. Without it, or with 0, the node only connects.");
  static final Setting FAST_WITHDRAWAL =
      flag(
          "fastWithdrawal",
          "When a node dies, the others lower their MED, so that a router without BFD stops using it before the hold time ends.");
  static final Setting ANNOUNCE_DELAY =
      row(
          "announceDelay",
          Kind.DURATION,
          "`0s`",
          0,
          600_000,
          "How long a node must be able to serve an IP before it announces the route.");
  static final Setting GUARD_TIMEOUT =
      fixed(
          "guardTimeout",
          Kind.DURATION,
          "`500ms`, or the stall grace while that is in force",
          200,
          60_000,
          "How long the routes outlive a frozen speaker. A shorter time risks false"
              + " withdrawals on busy nodes.");

  static final Setting PEERS =
      row(
          "peers",
          Kind.SECTIONS,
          "none",
          0,
          ENTRIES_MAX,
          "The routers. Each has `address` or `interface`. At most 64 for one node.");
  static final Setting ADDRESS =
      row("peers[].address", Kind.ADDRESS, "none", 0, 0, "Address of the router.");
  static final Setting INTERFACE =
      row(
          "peers[].interface",
          Kind.NAME,
          "none",
          1,
          15,
          "Link to an unnumbered router, which must send router advertisements. Needs zebra.");
  static final Setting AS =
      row(
          "peers[].as",
          Kind.REMOTE_AS,
          "required",
          1,
          UNSIGNED_32_MAX,
          "AS number of the router. `internal` is the local AS, and `external` any other.");
  static final Setting NAME =
      row(
          "peers[].name",
          Kind.NAME,
          "the address or the interface",
          1,
          253,
          "Name in the status and in a service's `bgp.peers`. Peers of different nodes may share one.");
  static final Setting NODES =
      row("peers[].nodes", Kind.NAMES, "every node", 1, NODES_MAX, "Nodes that have this session.");
  static final Setting PEER_LOCAL_AS =
      row(
          "peers[].localAs",
          Kind.INTEGER,
          "`bgp.localAs`",
          1,
          UNSIGNED_32_MAX,
          "AS number that this router sees. The iBGP peers of a node must agree on it.");
  static final Setting PEER_ROUTER_ID =
      row(
          "peers[].routerId",
          Kind.ADDRESS,
          "`bgp.routerId`",
          0,
          0,
          "BGP identifier of the node. The peers of a node must agree on it.");
  static final Setting PORT =
      row("peers[].port", Kind.INTEGER, "`179`", 1, PORT_MAX, "TCP port of the router.");
  static final Setting SOURCE = source("peers[]");
  static final Setting HOLD_TIME =
      row(
          "peers[].holdTime",
          Kind.DURATION,
          "`9s`, or three times `keepaliveTime`",
          0,
          TIMER_MILLIS_MAX,
          "Without BFD, how long the router sends traffic to a dead node. At least `3s`; `0s` is for ever.");
  static final Setting KEEPALIVE_TIME =
      row(
          "peers[].keepaliveTime",
          Kind.DURATION,
          "`3s`, or a third of `holdTime`",
          1_000,
          TIMER_MILLIS_MAX / 3,
          "Time between two keepalive messages.");
  static final Setting CONNECT_TIME =
      row(
          "peers[].connectTime",
          Kind.DURATION,
          "`1s`",
          1_000,
          TIMER_MILLIS_MAX,
          "Time between two attempts to connect.");
  static final Setting PASSWORD_FILE =
      row(
          "peers[].passwordFile",
          Kind.TEXT,
          "none",
          1,
          PATH_MAX,
          "File with the TCP MD5 password: up to 80 ASCII characters without a space. A relative path starts at the folder of this file. Only the nodes with this session read it.");
  static final Setting MULTIHOP =
      flag(
          "peers[].multihop",
          "For a router that is more than one hop away. With iBGP it only forces multihop BFD.");
  static final Setting BFD =
      row(
          "peers[].bfd",
          Kind.BFD,
          "`false`",
          1,
          253,
          "Runs BFD with the router. `true` takes the defaults of a profile.");
  static final Setting GRACEFUL_RESTART =
      flag(
          "peers[].gracefulRestart",
          "Asks the router to keep the routes while bgpd restarts. It then also keeps those of a dead node.");
  static final Setting DUAL_STACK =
      flag("peers[].dualStack", "Sends routes of both address families over this session.");

  static final Setting PROFILES =
      row("bfdProfiles", Kind.SECTIONS, "none", 0, 64, "Named sets of BFD parameters.");
  static final Setting PROFILE_NAME =
      row("bfdProfiles[].name", Kind.NAME, "required", 1, 253, "The name that `bfd` refers to.");
  static final Setting RECEIVE_INTERVAL =
      interval(
          "receiveInterval", "`300ms`", "Shortest interval at which the node accepts packets.");
  static final Setting TRANSMIT_INTERVAL =
      interval("transmitInterval", "`300ms`", "Shortest interval at which the node sends packets.");
  static final Setting MULTIPLIER =
      row(
          "bfdProfiles[].multiplier",
          Kind.INTEGER,
          "`3`",
          2,
          255,
          "Lost packets after which the router declares the session down.");
  static final Setting ECHO =
      flag("bfdProfiles[].echo", "Uses echo mode. Not with `multihop`. Over IPv4 it needs zebra.");
  static final Setting ECHO_INTERVAL =
      interval("echoInterval", "`50ms`", "Shortest interval between two echo packets.");
  static final Setting PASSIVE =
      flag("bfdProfiles[].passive", "Waits for the router to send the first packet.");
  static final Setting MINIMUM_TTL =
      row(
          "bfdProfiles[].minimumTtl",
          Kind.INTEGER,
          "`254`",
          1,
          254,
          "For multihop BFD: the lowest TTL of a packet that is accepted.");

  static final Setting STATIC_BFD =
      row(
          "staticBfd",
          Kind.SECTIONS,
          "none",
          0,
          ENTRIES_MAX,
          "Routers with static routes that depend on a BFD session. At most 64 for one node.");
  static final Setting STATIC_ADDRESS =
      row("staticBfd[].address", Kind.ADDRESS, "required", 0, 0, "Address of the router.");
  static final Setting STATIC_NODES =
      row(
          "staticBfd[].nodes",
          Kind.NAMES,
          "every node",
          1,
          NODES_MAX,
          "Nodes that have this session.");
  static final Setting STATIC_SOURCE = source("staticBfd[]");
  static final Setting STATIC_MULTIHOP =
      flag("staticBfd[].multihop", "For a router that is more than one hop away. Needs `source`.");
  static final Setting STATIC_PROFILE =
      row(
          "staticBfd[].bfd",
          Kind.BFD,
          "`true`",
          1,
          253,
          "The profile of the session. `true` takes the defaults of a profile.");

  static final Setting PROGRAMS =
      fixed(
          "frr.programs",
          Kind.TEXT,
          "`/usr/lib/frr`",
          1,
          PATH_MAX,
          "Folder with FRR's daemons. The default also stands for `/usr/libexec/frr`.");
  static final Setting SOCKETS =
      fixed(
          "frr.sockets",
          Kind.TEXT,
          "`STARLING_FRR_SOCKETS` of the environment, then a private folder",
          1,
          SOCKETS_MAX,
          "Folder for the sockets of the daemons and their guard.");
  static final Setting EXTERNAL =
      fixed(
          "frr.external",
          Kind.FLAG,
          "whether `STARLING_FRR_SOCKETS` is set",
          0,
          0,
          "The guard and the daemons run in another container, which shares `sockets`.");

  /** The rows above, in their order. */
  public static final List<Setting> ALL = List.copyOf(ROWS);

  private BgpTable() {}

  private static Setting source(String list) {
    return row(
        list + ".source",
        Kind.ADDRESS,
        "the kernel's choice",
        0,
        0,
        "Local address of the session, or `bind` for each node's own.");
  }

  private static Setting interval(String name, String fallback, String doc) {
    return row("bfdProfiles[]." + name, Kind.DURATION, fallback, 10, 60_000, doc);
  }

  private static Setting flag(String key, String doc) {
    return row(key, Kind.FLAG, "`false`", 0, 0, doc);
  }

  private static Setting row(
      String key, Kind kind, String fallback, long min, long max, String doc) {
    ROWS.add(setting("bgp." + key, kind, fallback, min, max, true, doc));
    return ROWS.getLast();
  }

  private static Setting fixed(
      String key, Kind kind, String fallback, long min, long max, String doc) {
    ROWS.add(setting("bgp." + key, kind, fallback, min, max, false, doc));
    return ROWS.getLast();
  }

  /** A fallback that begins with a literal also gives the default, and the example in a fault. */
  static Setting setting(
      String key, Kind kind, String fallback, long min, long max, boolean live, String doc) {
    Matcher literal = Pattern.compile("`([0-9]+m?s?|true|false|l2|/[a-z/]+)`").matcher(fallback);
    return new Setting(
        key, kind, literal.lookingAt() ? literal.group(1) : null, fallback, min, max, live, doc);
  }
}
