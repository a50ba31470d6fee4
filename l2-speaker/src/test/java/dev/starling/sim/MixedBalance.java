package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimConnections.Connection;
import dev.starling.sim.SimConnections.Fate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a mixed history's balanced IP. Only a fault of its host may break a connection.
 */
final class MixedBalance {
  private static final int BUCKETS_USED = 12;

  private record Flow(Connection connection, int bucket) {}

  private final Cluster cluster;
  private final MixedSettings settings;
  private final List<MixedHost> hosts;
  private final SimConnections tcp;
  private final Set<Flow> promised = new LinkedHashSet<>();

  MixedBalance(Cluster cluster, MixedSettings settings, List<MixedHost> hosts) {
    this.cluster = cluster;
    this.settings = settings;
    this.hosts = hosts;
    tcp = cluster.connections;
    if (settings.balanced()) {
      var _ = new SimHandshakes(cluster, MixedSettings.SHOP);
    }
  }

  /** Returns the host that clients send to, if it answers for the IP. */
  private @Nullable Integer owner() {
    Integer host = tcp.neighbours.get(MixedSettings.SHOP);
    boolean answers =
        host != null
            && cluster.segment.given(MixedSettings.SHOP).contains(cluster.segment.macOf(host));
    return answers ? host : null;
  }

  /** Opens a connection in each of some buckets, and returns all that are promised. */
  List<Connection> connect() {
    Integer owner = owner();
    for (int bucket = 0; owner != null && bucket < BUCKETS_USED; bucket++) {
      int host = tcp.buckets.hostOf(MixedSettings.SHOP, bucket, owner);
      promised.add(new Flow(new Connection(MixedSettings.SHOP, host), bucket));
    }
    return promised.stream().map(Flow::connection).toList();
  }

  /** Returns whether the host had promised connections. */
  boolean excuse(MixedHost host) {
    return promised.removeIf(it -> it.connection.host() == host.index);
  }

  /** Sends a packet of each connection. */
  void check() {
    for (Flow flow : promised) {
      Connection each = flow.connection;
      int first = Objects.requireNonNull(tcp.neighbours.get(each.ip()));
      assertThat(tcp.open).as("connections that were not woken").contains(each);
      if (!cluster.addresses.has(each.host(), each.ip())
          || tcp.send(each, first, flow.bucket) == Fate.RESET) {
        throw new AssertionError(
            "broken connection: " + flow + " is reset by way of " + hosts.get(first));
      }
    }
  }

  /** Checks that exactly the fit hosts get new connections, or else the owner. */
  void checkAtRest() {
    Integer owner = owner();
    if (owner == null) {
      return;
    }
    List<Integer> fit =
        hosts.stream()
            .filter(it -> it.isInService() && !it.sick && !settings.minorCheckFails())
            .filter(it -> cluster.network.serves(it.index) && !it.hasClosedPorts())
            .map(it -> it.index)
            .toList();
    assertThat(tcp.buckets.shares(MixedSettings.SHOP, owner).keySet())
        .as("hosts with a share")
        .containsExactlyElementsOf(fit.isEmpty() ? List.of(owner) : fit);
  }

  void close() {
    promised.clear();
  }
}
