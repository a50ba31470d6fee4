package dev.starling.core.pipeline;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.connections.Connections;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.requests.KernelRequest;
import dev.starling.core.health.serviceprobe.DataPlane;
import dev.starling.core.ownership.placement.LocalRank;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;

/**
 * Passes on whether a move keeps connections: from the service probes to the kernel's edge, and
 * from there to a cordon.
 */
final class DrainAbility implements Part {
  private final LocalNode local;
  private final LocalRank rank;
  private final DataPlane dataPlane;
  private final Connections connections;
  private boolean bypassed;

  DrainAbility(LocalNode local, LocalRank rank, DataPlane dataPlane, Connections connections) {
    this.local = local;
    this.rank = rank;
    this.dataPlane = dataPlane;
    this.connections = connections;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.report(
        Event.KernelReported.class,
        (it, _, _) -> {
          if (it.report() instanceof KernelReport.ProbeRules(long token)) {
            dataPlane.setRules(token != 0);
            return true;
          }
          return false;
        });
  }

  @Override
  public void derive(long nowNanos, StepEffects out) {
    if (bypassed != dataPlane.isBypassed()) {
      bypassed = !bypassed;
      out.send(new Effect.AskKernel(new KernelRequest.Bypassed(bypassed)));
    }
    rank.followCordon(connections::keepsConnections, local.isCandidate());
  }
}
