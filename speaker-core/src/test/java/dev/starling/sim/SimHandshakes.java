package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.balance.buckets.Handshake;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/** The clients of a balanced IP, whose handshakes the owner's kernel samples each second. */
final class SimHandshakes {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final int PER_SECOND = 40;

  /** Tests whether a host's policy refuses a client, both by number. */
  BiPredicate<Integer, Integer> refuses = (_, _) -> false;

  int clients = 4;
  boolean byClient;

  /** The handshakes that have failed. */
  int failed;

  private final Cluster cluster;
  private final ServiceIp ip;
  private final SplittableRandom random = new SplittableRandom(43);
  private boolean hadFailure;

  SimHandshakes(Cluster cluster, ServiceIp ip) {
    this.cluster = cluster;
    this.ip = ip;
    cluster.timeline.in(SECOND_NANOS, this::tick);
  }

  private void tick() {
    cluster.timeline.in(SECOND_NANOS, this::tick);
    Integer owner = cluster.connections.neighbours.get(ip);
    if (owner == null || !cluster.nodes.get(owner).isAwake(cluster.nowNanos())) {
      return;
    }
    int before = failed;
    List<Handshake> sample = new ArrayList<>();
    for (int i = 0; i < PER_SECOND; i++) {
      sample.add(connect(owner, random.nextInt(clients), random.nextInt(1_024, 65_536)));
    }
    // Further samples without a failure change nothing.
    if (failed > before || hadFailure) {
      var report = new BucketReport.Handshakes(sample);
      cluster.step(cluster.nodes.get(owner), new Event.KernelReported(report));
    }
    hadFailure = failed > before;
  }

  private Handshake connect(int owner, int client, int port) {
    SimConnections tcp = cluster.connections;
    int host = tcp.buckets.hostOf(ip, byClient ? client : port, owner);
    boolean completes =
        (host == owner || tcp.passes(owner, host))
            && cluster.probes.answers.getOrDefault(host, 1.0) > 0
            && !refuses.test(host, client);
    failed += completes ? 0 : 1;
    var address = ServiceIp.of("198.51.100." + client);
    return new Handshake(address, port, ip, 80, SimNode.nameOf(host), completes);
  }
}
