package dev.starling.migrate.keepalived;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.election.ServiceIp;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the {@code virtual_server} blocks of one host. */
final class VirtualServerReader {
  private static final int PORT_MAX = 65_535;
  private static final Set<String> UNWEIGHTED = Set.of("rr", "lc");
  private static final Set<String> HASHING = Set.of("sh", "mh");
  private static final Set<String> WEIGHTED = Set.of("wrr", "wlc", "sed", "nq", "twos");

  /** Directives that change which server gets a flow, in a way that balance cannot. */
  private static final Map<String, String> OBSTACLES =
      Map.of(
          "sorry_server", "balance has no server of last resort",
          "ops", "balance hashes flows, not single datagrams",
          "persistence_engine", "balance reads no payload");

  private final KeepalivedHost host;
  private final KeepalivedCluster cluster;
  private final ImportReport report;
  private final RealServerChecks checks;

  VirtualServerReader(
      KeepalivedHost host, Directive root, KeepalivedCluster cluster, ImportReport report) {
    this.host = host;
    this.cluster = cluster;
    this.report = report;
    this.checks = new RealServerChecks(InstanceReader.scriptUser(root, report), report);
  }

  VirtualServer read(Directive block, ServiceIp ip) throws Unconvertible {
    block.markRead();
    int port = port(block);
    refuseObstacles(block);
    String scheduler = scheduler(block);
    SortedMap<Integer, Integer> weights = new TreeMap<>();
    Set<List<String>> common = null;
    for (Directive real : block.all("real_server")) {
      requireDirect(block, real, port);
      ServiceIp address = ServiceIp.parse(real.value());
      KeepalivedHost server = address == null ? null : hostAt(address);
      if (address == null || server == null) {
        throw foreign(real);
      }
      int weight = number(real, "weight", number(block, "weight", 1));
      if (weights.put(
              server.number(), UNWEIGHTED.contains(scheduler) ? Math.min(weight, 1) : weight)
          != null) {
        throw new Unconvertible(real, "this host is a real server twice", "remove one of them");
      }
      Set<List<String>> own = checks.of(block, real, address, port);
      if (!own.isEmpty() && !address.equals(cluster.addressOf(server))) {
        report.changed(real, "its checks now connect to the host's address in peers");
      }
      if (common != null && !common.equals(own)) {
        throw new Unconvertible(
            real,
            "its checks differ from those of the first real server, but all hosts run the same",
            "make them equal and import again");
      }
      common = own;
    }
    reduce(block, weights);
    return new VirtualServer(
        block,
        ip,
        port,
        isUdp(block),
        byClient(block, scheduler),
        weights,
        Objects.requireNonNull(common));
  }

  static int port(Directive server) throws Unconvertible {
    List<String> words = server.arguments();
    String text = words.size() < 2 ? "0" : words.get(1);
    if (words.size() > 2 || !text.matches("[0-9]{1,5}") || Integer.parseInt(text) > PORT_MAX) {
      throw new Unconvertible(server, "its IP is not followed by one port", "correct the line");
    }
    return Integer.parseInt(text);
  }

  private int number(Directive block, String keyword, int fallback) throws Unconvertible {
    Directive line = block.single(report, keyword);
    if (line != null && !line.value().matches("[0-9]{1,9}")) {
      throw new Unconvertible(
          line, Text.shown(line.value()) + " is not a whole number", "write the value");
    }
    return line == null ? fallback : Integer.parseInt(line.value());
  }

  private void refuseObstacles(Directive block) throws Unconvertible {
    for (Directive line : block.children()) {
      String cause = OBSTACLES.get(line.keyword());
      if (cause != null) {
        throw new Unconvertible(
            line, cause, "remove it and import again, or " + Unconvertible.KEEP);
      }
    }
    if (number(block, "quorum", 1) > 1 || number(block, "hysteresis", 0) > 0) {
      throw new Unconvertible(
          block.all("quorum", "hysteresis").getFirst(), "balance serves as long as one host can");
    }
    Directive mask = block.single(report, "persistence_granularity");
    if (mask != null && !mask.value().matches("255\\.255\\.255\\.255|128")) {
      throw new Unconvertible(mask, "balance hashes a client's whole address, not its subnet");
    }
  }

  private void requireDirect(Directive block, Directive real, int port) throws Unconvertible {
    Directive inherited = block.last(report, "lb_kind", "lvs_method");
    Directive own = real.last(report, "lb_kind", "lvs_method");
    Directive method = own == null ? inherited : own;
    if (method == null) {
      throw new Unconvertible(block, "without lb_kind it uses NAT, but balance routes directly");
    }
    if (!method.value().equals("DR")) {
      throw new Unconvertible(
          method, Text.shown(method.value()) + " is not DR, but balance routes directly");
    }
    if (port(real) != 0 && port(real) != port) {
      throw new Unconvertible(
          real,
          "its port differs from the virtual server's, but direct routing changes no port",
          "give it the same port, move the other to connect_port, and import again");
    }
    if (number(real, "uthreshold", 0) > 0) {
      throw new Unconvertible(
          real.all("uthreshold").getLast(), "balance does not limit a host's connections");
    }
  }

  private @Nullable KeepalivedHost hostAt(ServiceIp address) {
    return address.address().isLoopbackAddress() ? host : cluster.hostAt(address);
  }

  private Unconvertible foreign(Directive real) {
    String cause =
        Text.shown(real.value())
            + " is not a known address of a host, but balance uses only the hosts";
    return new Unconvertible(
        real,
        cause,
        "if it is one, give each host's vrrp_instance its unicast_src_ip and import again; otherwise "
            + Unconvertible.KEEP);
  }

  private static void reduce(Directive block, SortedMap<Integer, Integer> weights)
      throws Unconvertible {
    int divisor =
        weights.values().stream()
            .map(BigInteger::valueOf)
            .reduce(BigInteger.ZERO, BigInteger::gcd)
            .intValue();
    if (divisor == 0) {
      throw new Unconvertible(
          block, "it has no real server with a weight", "add one, or remove it");
    }
    weights.replaceAll((_, weight) -> weight / divisor);
    if (weights.values().stream().anyMatch(weight -> weight > Balance.WEIGHT_MAX)) {
      throw new Unconvertible(
          block, "a weight exceeds " + Balance.WEIGHT_MAX, "scale them down and import again");
    }
  }

  private boolean isUdp(Directive block) throws Unconvertible {
    Directive line = block.single(report, "protocol");
    String protocol = line == null ? "TCP" : line.value().toUpperCase(Locale.ROOT);
    if (line != null && !protocol.matches("TCP|UDP")) {
      throw new Unconvertible(line, "balance divides only TCP and UDP");
    }
    if (line == null) {
      report.changed(block, "without protocol keepalived balanced UDP; balance has the TCP port");
    }
    return protocol.equals("UDP");
  }

  private String scheduler(Directive block) throws Unconvertible {
    Directive line = block.single(report, "lb_algo", "lvs_sched");
    String name = line == null ? "wlc" : line.value();
    Directive place = line == null ? block : line;
    if (UNWEIGHTED.contains(name) || WEIGHTED.contains(name)) {
      report.changed(
          place, "a hash now selects the host of a flow; it neither takes turns nor counts load");
    } else if (!HASHING.contains(name)) {
      throw new Unconvertible(place, "balance has no scheduler like " + Text.shown(name));
    }
    return name;
  }

  private boolean byClient(Directive block, String scheduler) {
    boolean withPort = !block.all("sh-port", "mh-port", "flag-2").isEmpty();
    Directive persistence = block.single(report, "persistence_timeout");
    // keepalived ignores a timeout of 0.
    if (persistence == null || persistence.value().matches("0+")) {
      return HASHING.contains(scheduler) && !withPort;
    }
    report.changed(
        persistence,
        "it became hash: client, whose time is fixed: when a host joins or leaves, a client"
            + " stays with its host until it has not connected for 3 hours");
    return true;
  }
}
