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
 * Passes on whether this node can keep connections through a move: from the service probes to the
 * netfilter edge, and from there to the node's rank.
 *
 * <p>Suppose that an eBPF proxy takes the packets before Starling's rules, and n1 is cordoned.
 * Moving n1's IPs would break their connections. The service probes find the bypass ({@link
 * DataPlane}), and this part tells the netfilter edge. That edge's next report tells {@link
 * Connections} that it can keep none, so {@link LocalRank} does not apply a cordon that depends on
 * keeping them. See {@code ServiceProbeSimTest.aCordonMovesAnIpOnlyIfItsConnectionsSurvive}.
 *
 * <p>In the other direction, this part tells the probes when the kernel has the rules that their
 * test needs.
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
