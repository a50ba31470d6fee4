package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.histories.seeds.Seeds;
import dev.starling.sim.SimConnections.Connection;
import dev.starling.sim.SimConnections.Fate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A settled cluster with a balanced IP of each family, whose clients keep opening connections. */
final class BalancedCluster {
  private static final int BUCKETS_USED = 24;
  private static final long ROUND_NANOS = 100_000_000L;

  /** A connection, with the bucket that it hashes to. */
  record Flow(Connection connection, int bucket) {}

  final PlacedCluster placed;
  final Cluster cluster;
  final SimConnections tcp;
  final List<ServiceIp> ips;
  final Set<Flow> flows = new LinkedHashSet<>();

  /** Whether each new connection must reach a host that has the address. */
  boolean opensAll = true;

  private List<Object> exchanged = List.of();

  BalancedCluster(PlacedCluster placed) {
    this.placed = placed;
    cluster = placed.cluster;
    tcp = cluster.connections;
    tcp.hasFolder = cluster.fromFiles;
    ips = cluster.ips.subList(1, 3);
    cluster.stallNanos = 3_000_000_000L;
    cluster.graceNanos = 10_000_000_000L;
    cluster.timeline.eventsMax = 4_000_000;
    cluster.configuration.addresses =
        cluster.fromFiles ? Map.of("web", AddressMode.OWNER) : Map.of();
    configure(Balance.even("web"));
  }

  static void simulate(int divisor, int sizeMin, int sizeMax, Consumer<BalancedCluster> history) {
    assertThat(
            Histories.firstFailure(
                Seeds.share(divisor),
                seed ->
                    PlacedCluster.run(
                        seed, sizeMin, sizeMax, it -> history.accept(new BalancedCluster(it)))))
        .isEmpty();
  }

  /** Sets the balance of the next plans; null for a drain alone. */
  void configure(@Nullable Balance balance) {
    var rule =
        new ConnectionRule(
            "web", Balance.DRAIN, /* reset= */ false, /* hasBackend= */ true, balance);
    cluster.configuration.connections = ips.stream().collect(Collectors.toMap(ip -> ip, _ -> rule));
  }

  /** Gives the nodes a new plan, one after the other. */
  void reload(@Nullable Balance balance) {
    configure(balance);
    for (int index : alive()) {
      placed.reload(index);
      talk(placed.random.nextLong(1, 60));
    }
  }

  void startAll() {
    IntStream.range(0, placed.size).forEach(this::start);
    cluster.runMillis(12_000);
    talk(1);
  }

  void start(int index) {
    placed.start(index);
    tcp.start(cluster.nodes.get(index));
  }

  void restart(int index) {
    SimNode node = cluster.nodes.get(index);
    cluster.say("restart " + node.name);
    node.drainUntilNanos = cluster.nowNanos() + Handovers.DRAIN_NANOS;
    cluster.step(node, new Event.RestartRequested());
  }

  List<Integer> alive() {
    return cluster.nodes.stream().filter(it -> it.alive).map(it -> it.index).toList();
  }

  int any(List<Integer> hosts) {
    return hosts.get(placed.random.nextInt(hosts.size()));
  }

  int owner(ServiceIp ip) {
    return Objects.requireNonNull(tcp.neighbours.get(ip));
  }

  /** Returns the owner's view of the first IP. */
  BalanceStatus status() {
    SimNode owner = cluster.nodes.get(owner(ips.getFirst()));
    return Objects.requireNonNull(
        BalancedIps.in(owner.speaker.diagnosis().features()).get(ips.getFirst()));
  }

  /** Checks that new connections reach exactly these hosts, and that the status says so. */
  void expectServers(Collection<Integer> hosts) {
    for (ServiceIp ip : ips) {
      assertThat(tcp.buckets.shares(ip, owner(ip)).keySet())
          .containsExactlyInAnyOrderElementsOf(hosts);
    }
    assertThat(status().groups().getFirst().weights().keySet())
        .containsExactlyInAnyOrderElementsOf(hosts.stream().map(SimNode::nameOf).toList());
  }

  /** Every connection sends a packet after each change of a kernel, and every 100 ms. */
  void talk(long millis) {
    cluster.afterStep =
        (_, _) -> {
          List<Object> state =
              List.of(tcp.revision, Map.copyOf(tcp.neighbours), cluster.nowNanos() / ROUND_NANOS);
          if (!state.equals(exchanged)) {
            exchanged = state;
            exchange();
          }
        };
    cluster.runMillis(millis);
    exchange();
    cluster.afterStep = (_, _) -> {};
  }

  private void exchange() {
    for (ServiceIp ip : ips) {
      for (int bucket = 0; bucket < BUCKETS_USED; bucket++) {
        open(ip, bucket);
      }
    }
    for (Flow flow : flows) {
      if (send(flow) == Fate.RESET) {
        throw new AssertionError(flow + " is reset");
      }
    }
  }

  private void open(ServiceIp ip, int bucket) {
    var flow = new Flow(new Connection(ip, tcp.buckets.hostOf(ip, bucket, owner(ip))), bucket);
    if (send(flow) == Fate.DELIVERED && hasAddress(flow)) {
      flows.add(flow);
      tcp.open.add(flow.connection);
    } else if (opensAll) {
      throw new AssertionError(flow + " cannot be opened");
    }
  }

  private boolean hasAddress(Flow flow) {
    return !cluster.fromFiles
        || cluster.addresses.has(flow.connection.host(), flow.connection.ip());
  }

  Fate send(Flow flow) {
    return tcp.send(flow.connection, owner(flow.connection.ip()), flow.bucket);
  }

  /** Closes the connections of a host. */
  void close(int host) {
    flows.removeIf(it -> it.connection.host() == host);
    tcp.open.removeIf(it -> it.host() == host);
  }

  void expectDelivered() {
    assertThat(flows).allMatch(it -> send(it) == Fate.DELIVERED && hasAddress(it), "delivered");
  }
}
