package dev.starling.core.pipeline;

import dev.starling.core.Effect;
import dev.starling.core.connections.Connections;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionInputs;
import dev.starling.core.ownership.TrafficKeeper;
import dev.starling.core.step.StepEffects;
import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Set;

/**
 * Delays a step's effects until the kernel is ready. A claim waits for its forwarding rule, then
 * for its address. Messages to peers and new routes wait with it. A release or a withdrawal never
 * waits, and an early claim does not wait for its address. The IPs of a primary also wait until its
 * {@code onClaim} has succeeded.
 *
 * <p>Suppose that an IP moves from n1 to n2. If n2 announced it at once, its kernel would drop the
 * first packets for lack of the address. With the address but without the rule, it would reset the
 * connections that are still open on n1. And if n2's messages went first, a draining n1 would take
 * n2's acknowledgement to mean that n2 answers, and would stop too early. Each wait is limited, so
 * that a kernel that hangs prevents no failover. See {@code
 * AddressSimTest.aLateAddressThreadDelaysAPlannedMoveAndLosesNoPacket}.
 */
record KernelGate(Parts parts) {
  /** Tells the advertisers which of the owned IPs must wait for a forwarding rule or an address. */
  void withhold(Assignment assignment, ElectionInputs inputs, long nowNanos, StepEffects out) {
    Connections connections = parts.connections;
    connections.isolate(parts.local.isolation().isCutOff());
    Set<ServiceIp> unserved = parts.primaries.unserved();
    connections.withhold(unserved, nowNanos);
    boolean stopping = parts.local.drain().isLeaving();
    Set<ServiceIp> awaitingRules =
        connections.elected(assignment, inputs.facts(), stopping, nowNanos, out);
    parts.addresses.keep(stillServed(assignment, inputs, nowNanos));
    Set<ServiceIp> awaitingAddresses = parts.addresses.elected(assignment, awaitingRules);
    parts.l2.withhold(awaitingAddresses, awaitingRules);
    if (parts.early.pollGivenBack(connections.awaitsRules(), nowNanos)) {
      parts.l2.announceAgain(nowNanos);
    }
    parts.bgp.withhold(connections.unjoined(), parts.probes.unproven());
    parts.advertisers.forEach(it -> it.keepSilent(unserved));
  }

  /** Returns the IPs whose traffic this node gets beside their owner. */
  private Set<ServiceIp> stillServed(Assignment assignment, ElectionInputs inputs, long nowNanos) {
    Set<ServiceIp> ips = parts.connections.kept();
    for (TrafficKeeper keeper : parts.keepers) {
      Set<ServiceIp> more = keeper.elected(assignment, inputs, nowNanos);
      if (!more.isEmpty()) {
        ips = new HashSet<>(ips);
        ips.addAll(more);
      }
    }
    return ips;
  }

  /**
   * Adds the kernel requests that this step's answer tables and routes need, and delays the effects
   * that must wait for them. Runs even without an election, because a stopping speaker still
   * manages its addresses.
   */
  void complete(long nowNanos, StepEffects out) {
    Effect.Publish answers = out.published();
    if (answers != null) {
      parts.addresses.answered(answers.answers());
    }
    Effect.SetRoutes routes = out.proposedRoutes();
    if (routes != null) {
      parts.connections.routed(routes.status().routes(), nowNanos);
      parts.addresses.routed(routes.status().routes());
    }
    parts.connections.complete(nowNanos, out);
    parts.addresses.complete(parts.local.drain().isDraining(), nowNanos, out);
    parts.connections.releaseRoutes(out);
    parts.guard.demandQuorum(parts.ownership.answersUnique(), out);
  }
}
