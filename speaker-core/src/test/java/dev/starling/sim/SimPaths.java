package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.connections.requests.PathProbe;
import dev.starling.core.connections.requests.PathProbe.Reach;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The kernels' rules for path probes, and the threads that send the probes. */
final class SimPaths {
  private static final long PASS_NANOS = 10_000_000L;
  private static final long FAIL_NANOS = 210_000_000L;

  /** The hosts whose output chain drops forwarded packets. */
  final Set<Integer> filtering = new HashSet<>();

  /** The hosts whose switch port drops foreign source addresses. */
  final Set<Integer> guarded = new HashSet<>();

  long probes;

  private final Cluster cluster;
  private final SimConnections tcp;
  private final Map<Integer, Long> tokens = new HashMap<>();
  private long lastToken;

  SimPaths(Cluster cluster, SimConnections tcp) {
    this.cluster = cluster;
    this.tcp = tcp;
  }

  void start(SimNode node) {
    tokens.put(node.index, ++lastToken);
    cluster.step(node, new Event.KernelReported(new KernelReport.ProbeRules(lastToken)));
  }

  void test(SimNode node, KernelRequest.TestPaths request) {
    Map<PathProbe, Reach> reaches = new HashMap<>();
    request.probes().forEach(probe -> reaches.put(probe, reach(node.index, probe)));
    probes += reaches.size();
    long open =
        tcp.open.stream()
            .filter(it -> it.host() == node.index && request.counted().contains(it.ip()))
            .count();
    var report = new KernelReport.PathsTested(request.number(), reaches, (int) open);
    cluster.timeline.in(
        reaches.values().stream().allMatch(Reach.PASSED::equals) ? PASS_NANOS : FAIL_NANOS,
        () -> cluster.whenAwake(node, () -> cluster.step(node, new Event.KernelReported(report))));
  }

  private Reach reach(int from, PathProbe probe) {
    int to = SimConnections.hostOf(probe.peer().address());
    if (!tcp.passes(from, to) || !tcp.passes(to, from)) {
      return Reach.HOST_SILENT;
    }
    if (filtering.contains(from)) {
      return Reach.BLOCKED;
    }
    boolean returns =
        tokens.getOrDefault(to, 0L) == probe.token()
            && SimConnections.hostOf(probe.own()) == from
            && !filtering.contains(to)
            && !guarded.contains(from)
            && !guarded.contains(to);
    return returns ? Reach.PASSED : Reach.LOST;
  }
}
