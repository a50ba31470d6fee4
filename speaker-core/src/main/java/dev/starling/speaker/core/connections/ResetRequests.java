package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.StepEffects;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells the edge who gets this node's list of connections, and whose clients to wake. */
final class ResetRequests {
  private final PeerHolders peers;
  private Map<MemberId, Set<ServiceIp>> replicas = Map.of();

  ResetRequests(PeerHolders peers) {
    this.peers = peers;
  }

  void replicate(Map<MemberId, Set<ServiceIp>> next, StepEffects out) {
    if (!next.equals(replicas)) {
      replicas = next;
      out.send(new Effect.AskKernel(new KernelRequest.Replicate(next)));
    }
  }

  /** Resets each dead host's connections to the {@code served} IPs, once. */
  void followDeaths(
      List<ServiceIp> served, Set<String> members, boolean permitHeld, StepEffects out) {
    // A lone node that finds several hosts silent is more likely cut off itself.
    boolean trusted =
        permitHeld
            && (members.size() > 1 || peers.absent().stream().filter(it -> it.dead).count() == 1);
    for (PeerHolders.Absent each : peers.absent()) {
      if (each.dead && trusted && !members.contains(each.node)) {
        Set<ServiceIp> due = new HashSet<>(served);
        due.removeAll(each.reset);
        if (each.reset.addAll(due)) {
          out.send(new Effect.AskKernel(new KernelRequest.Reset(each.node, due)));
        }
      } else if (!each.dead && !each.reset.isEmpty()) {
        each.reset.clear();
        out.send(new Effect.AskKernel(new KernelRequest.CancelReset(each.node)));
      }
    }
  }
}
