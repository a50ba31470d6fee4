package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.membership.MemberId;
import dev.starling.membership.detect.DetectorEffect;
import dev.starling.membership.detect.Signal;
import java.util.ArrayList;
import java.util.List;

/** The sockets and timers of the simulated failure detectors. */
final class SimDetectors {
  private static final long MS = 1_000_000;

  /** A routine heartbeat in its receiver's socket. */
  record Waiting(MemberId from, Signal signal, long arrivedNanos) {}

  private final Cluster cluster;

  SimDetectors(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Carries out what a detector wants. */
  void perform(SimNode node, List<DetectorEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case DetectorEffect.Send(MemberId to, Signal signal) -> signal(node, to, signal);
        case DetectorEffect.SendRoutine(MemberId to, Signal signal) ->
            sendRoutine(node, to, signal);
        case DetectorEffect.Suspect(MemberId of, long heard, boolean silent, boolean first) -> {
          if (first) {
            cluster.say(node.name + " suspects " + of);
            cluster.step(node, new Event.Suspected(of, heard, silent));
          }
          cluster.groups.suspect(node, of);
        }
        case DetectorEffect.Unsuspect(MemberId of) -> {
          node.suspected.remove(of);
          cluster.step(node, new Event.Unsuspected(of));
        }
        case DetectorEffect.Dropped it ->
            cluster.step(
                node, new Event.Dropped(it.subject(), it.observer(), it.view(), it.heardNanos()));
        case DetectorEffect.Knock(MemberId at) -> knock(node, at);
        case DetectorEffect.StallChanged(var stall) -> {
          cluster.say(node.name + " sees " + stall);
          cluster.step(node, new Event.StallChanged(stall));
        }
        case DetectorEffect.EchoUnanswered(var members) ->
            cluster.step(node, new Event.EchoUnanswered(members));
        case DetectorEffect.ProbeHost probe -> cluster.kernels.probe(node, probe);
      }
    }
    wakeDetector(node);
  }

  private void knock(SimNode node, MemberId at) {
    SimNode target = cluster.node(at);
    if (target != null && cluster.kernels.reportsClosedPort(target, node)) {
      cluster.timeline.in(MS / 10, () -> cluster.whenAwake(node, () -> portClosed(node, at)));
    }
  }

  void portClosed(SimNode node, MemberId at) {
    cluster.step(node, new Event.PortClosed(at));
    readBatch(node);
    perform(node, node.detector.portUnreachable(at, cluster.nowNanos()));
  }

  private void receive(SimNode node, MemberId from, Signal signal, boolean offer) {
    if (signal instanceof Signal.Hint(MemberId subject)) {
      cluster.step(node, new Event.PortClosed(subject));
    } else if (cluster.graceNanos > 0 && node.view != null && !node.view.members().contains(from)) {
      cluster.step(node, new Event.SignOfLife(from));
    }
    readBatch(node);
    Signal inner = signal instanceof Signal.Relay relay ? relay.heartbeat() : signal;
    if (offer && batches(node) && inner instanceof Signal.Probe) {
      node.detector.batchWith(from, cluster.nowNanos());
    }
    perform(node, node.detector.received(from, signal, cluster.nowNanos()));
  }

  private void signal(SimNode from, MemberId to, Signal signal) {
    SimNode target = cluster.node(to);
    cluster.signals++;
    cluster.relays += signal instanceof Signal.Relay ? 1 : 0;
    if (target != null) {
      cluster.wires.unreliably(from, target, () -> receive(target, from.id, signal, batches(from)));
    }
  }

  /** A speaker opens its second socket a second after its start. */
  private boolean batches(SimNode node) {
    return cluster.nowNanos() - node.startedNanos > 1_000 * MS;
  }

  private void sendRoutine(SimNode from, MemberId to, Signal signal) {
    SimNode target = cluster.node(to);
    cluster.signals++;
    cluster.relays += signal instanceof Signal.Relay ? 1 : 0;
    if (target != null) {
      cluster.wires.toSocket(
          from, target, () -> target.batch.add(new Waiting(from.id, signal, cluster.nowNanos())));
    }
    // A refused heartbeat causes a probe of the port.
    knock(from, to);
  }

  void readBatch(SimNode node) {
    List<DetectorEffect> effects = new ArrayList<>();
    for (Waiting it : node.batch) {
      effects.addAll(
          node.detector.receivedRoutine(it.from, it.signal, it.arrivedNanos, cluster.nowNanos()));
    }
    node.batch.clear();
    if (!effects.isEmpty()) {
      perform(node, effects);
    }
  }

  private void wakeDetector(SimNode node) {
    long deadline = node.detector.nextDeadlineNanos();
    if (deadline != Long.MAX_VALUE && deadline != node.detectorWakeNanos) {
      node.detectorWakeNanos = deadline;
      cluster.timeline.at(
          deadline,
          () -> {
            if (node.detectorWakeNanos == deadline) {
              cluster.whenAwake(node, () -> tickDetector(node));
            }
          });
    }
  }

  private void tickDetector(SimNode node) {
    readBatch(node);
    // A tick may leave work that is due at the same moment.
    node.detectorWakeNanos = Long.MAX_VALUE;
    perform(node, cluster.kernels.tick(node));
  }
}
