package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimConnections.Connection;
import dev.starling.sim.SimConnections.Fate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The open connections of a mixed history, which only a failure may break. */
final class MixedClients {
  private final Cluster cluster;
  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final SimConnections tcp;
  private final MixedExcuses excuses;
  private final MixedBalance balance;

  /** The connections that no failure has touched. */
  private final Set<Connection> promised = new LinkedHashSet<>();

  MixedClients(
      Cluster cluster, MixedSettings settings, List<MixedHost> hosts, MixedExcuses excuses) {
    this.excuses = excuses;
    this.cluster = cluster;
    this.settings = settings;
    this.hosts = hosts;
    tcp = cluster.connections;
    balance = new MixedBalance(cluster, settings, hosts);
  }

  /** Connects to each host that serves an IP with a drain. */
  void connect(@Nullable MixedHost primary) {
    tcp.open.retainAll(promised);
    if (settings.drains() && primary != null) {
      primary.ips.forEach(ip -> promised.add(new Connection(ip, primary.index)));
    }
    if (settings.connections()) {
      cluster
          .router
          .nextHops(MixedSettings.WEB)
          .forEach(hop -> promised.add(new Connection(MixedSettings.WEB, hop)));
    }
    tcp.open.addAll(promised);
    tcp.open.addAll(balance.connect());
  }

  /** Withdraws the promise for the connections of {@code host}. */
  void excuse(MixedHost host, String excuse) {
    withdraw(it -> it.host() == host.index, excuse);
    if (balance.excuse(host)) {
      excuses.count("unchecked balanced connections", excuse);
    }
  }

  /** The same for the database alone, whose {@code onRelease} ends its connections. */
  void excuseDatabase(MixedHost host, String excuse) {
    withdraw(it -> it.host() == host.index && isDatabase(it), excuse);
  }

  private void withdraw(Predicate<Connection> test, String excuse) {
    if (promised.removeIf(test)) {
      excuses.count("unchecked connections", excuse);
    }
  }

  /** Sends a packet of each connection on each path. */
  void check() {
    for (MixedHost host : hosts) {
      if (host.sick) {
        excuse(host, "its application ends");
      }
      withdraw(it -> isDatabase(it) && !host.ips.contains(it.ip()), "a file lacks the IP");
    }
    balance.check();
    for (Connection each : promised) {
      require(tcp.open.contains(each), each, "was woken");
      require(cluster.addresses.has(each.host(), each.ip()), each, "lost its address");
      require(!isDatabase(each) || hosts.get(each.host()).promoted, each, "lost its application");
      for (int first : firstHops(each)) {
        require(
            tcp.send(each, first) != Fate.RESET, each, "is reset by way of " + hosts.get(first));
      }
    }
  }

  private Collection<Integer> firstHops(Connection connection) {
    return isDatabase(connection)
        ? List.of(Objects.requireNonNull(tcp.neighbours.get(connection.ip())))
        : cluster.router.nextHops(connection.ip());
  }

  void close() {
    promised.clear();
    balance.close();
    tcp.open.clear();
  }

  void checkAtRest() {
    balance.checkAtRest();
  }

  /** Checks that the drains have ended with their connections. */
  void checkReleased() {
    assertThat(hosts)
        .as("old primaries")
        .noneMatch(
            host ->
                host.retiring
                    && (host.promoted || cluster.addresses.hasAny(host.node(), cluster.ips)));
  }

  private static boolean isDatabase(Connection connection) {
    return !connection.ip().equals(MixedSettings.WEB);
  }

  private static void require(boolean kept, Connection connection, String fault) {
    if (!kept) {
      throw new AssertionError("broken connection: " + connection + " " + fault);
    }
  }
}
