package dev.starling.sim;

import dev.starling.core.Effect.JudgeStall;
import dev.starling.membership.MemberId;
import dev.starling.membership.StallPolicy;
import dev.starling.membership.detect.DetectorEffect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** The nodes' kernels, which answer host probes whatever their speakers do. */
final class SimKernels {
  /** The nodes whose firewalls drop the probes. */
  final Set<Integer> filtering = new HashSet<>();

  /** The nodes that have spent their budget of ICMP errors. */
  final Set<Integer> withoutErrors = new HashSet<>();

  private final Cluster cluster;
  private final SplittableRandom random;

  /** The replies that wait in each speaker's socket. */
  private final Map<MemberId, List<Long>> sockets = new HashMap<>();

  SimKernels(Cluster cluster, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(seed + 57);
  }

  void probe(SimNode from, DetectorEffect.ProbeHost probe) {
    SimNode to = cluster.node(probe.member());
    if (to != null && !filtering.contains(to.index)) {
      carry(from, to, () -> carry(to, from, () -> socket(from).add(probe.number())));
    }
  }

  void setPolicy(SimNode node, StallPolicy policy) {
    node.detector.stallPolicy(policy, cluster.nowNanos());
    cluster.detectors.perform(node, List.of());
  }

  void judge(SimNode node, JudgeStall stall) {
    cluster.detectors.readBatch(node);
    node.detector.judgeStall(stall.member(), stall.finding(), cluster.nowNanos());
    cluster.detectors.perform(node, List.of());
  }

  /** Whether a knock of {@code asker} is answered with "port unreachable". */
  boolean reportsClosedPort(SimNode target, SimNode asker) {
    return cluster.faults.rejects(target.index, asker.index) || hasClosed(target, asker);
  }

  /** Without a grace, silence ends a lost hint as soon. */
  private boolean hasClosed(SimNode target, SimNode asker) {
    return cluster.stallNanos > 0
        && !target.alive
        && !cluster.nodes.get(target.index).alive
        && !withoutErrors.contains(target.index)
        && cluster.faults.areConnected(asker.index, target.index);
  }

  private void carry(SimNode from, SimNode to, Runnable arrival) {
    if (cluster.faults.carriesIp(from.index, to.index) && random.nextDouble() >= cluster.loss) {
      cluster.timeline.in(1 + random.nextLong(cluster.delayMaxNanos + 1), arrival);
    }
  }

  private List<Long> socket(SimNode node) {
    return sockets.computeIfAbsent(node.id, _ -> new ArrayList<>());
  }

  /** What the detector's thread does when its deadline has come. */
  List<DetectorEffect> tick(SimNode node) {
    long now = cluster.nowNanos();
    if (node.detector.awaitsHostReplies()) {
      socket(node).forEach(number -> node.detector.hostReplied(number, now));
      socket(node).clear();
    }
    return node.detector.tick(now);
  }
}
