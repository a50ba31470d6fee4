package dev.starling.core.connections;

import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.Ranks;
import dev.starling.core.connections.ring.Rings;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/**
 * Decides for which IPs this node passes packets on, and how far it trusts its knowledge of the
 * other holders. {@link Rings} then computes the rules.
 *
 * <p>The <i>holders</i> of an IP are the nodes that serve or drain it. Each passes the packets of
 * connections that it does not know to the next one. A node needs that rule for longer than it is a
 * holder itself. Suppose that n1 and n2 drain an IP of n3, and n1's last connection closes. Until
 * n3 has n1's next report, n3 still sends n2's packets by way of n1. If n1 removed its rule at
 * once, it would lose those packets or reset their connections. So n1 keeps the rule for a moment.
 *
 * <p>It keeps the rule for much longer if a holder's speaker is gone, because that host's rule
 * cannot change, and may lead here ({@code
 * ConnectionsSimTest.aNodeWhoseDrainEndsStaysInTheRingOfAHostWithoutASpeaker}).
 */
final class RingBuilder {
  private final RingState ring;
  private final Ranks ranks;
  private final LocalDrains drains;
  private Set<String> lastMajority = Set.of();
  private long deadlineNanos = Instants.NEVER;

  RingBuilder(RingState ring) {
    this.ring = ring;
    ranks = ring.ranks();
    drains = ring.drains();
  }

  /**
   * Returns the rules for those of the {@code ips} that need one. An IP that loses its last reason
   * for a rule begins to linger.
   *
   * @param prepared the IPs that this node may claim early
   */
  Rings build(
      List<KeptIp> ips,
      Set<ServiceIp> serving,
      Set<ServiceIp> prepared,
      KernelReport.Support support,
      long nowNanos) {
    Set<Integer> declared = ranks.declared();
    if (2 * (ring.peers().live().size() + 1) > ring.members().knownNodes().size()) {
      lastMajority = Set.copyOf(ring.peers().live().keySet());
    }
    boolean doubts = mayBeCutOff(nowNanos);
    Rings.Knowledge knowledge =
        ring.cutOff().isOutdated()
            ? Rings.Knowledge.OUTDATED
            : doubts || ring.peers().isAnyMerging()
                ? Rings.Knowledge.PARTIAL
                : Rings.Knowledge.COMPLETE;
    var next =
        new Rings(
            ring.node(),
            support.cards(),
            ring.peers(),
            ring.silence(),
            ranks,
            ring.members().knownNodes().size(),
            knowledge);
    deadlineNanos =
        Instants.earlier(
            ranks.expire(nowNanos), doubts ? ring.cutOff().rejoinedNanos() : Instants.NEVER);
    for (KeptIp ip : ips) {
      boolean own = serving.contains(ip.ip()) || drains.all().containsKey(ip.ip());
      // The rule of a host without a speaker cannot change, and may still lead here.
      boolean needed =
          own || (ring.forwarding().covers(ip.ip()) && ring.peers().isHeldByAbsent(ip));
      boolean linked = declared.contains(ip.key()) && ring.forwarding().covers(ip.ip());
      if (needed || linked || drains.passesOn(ip.ip())) {
        next.add(ip, own);
      } else if (prepared.contains(ip.ip()) && !ip.isActiveActive()) {
        next.prepare(ip);
      }
      boolean stays = needed && ranks.declared().contains(ip.key());
      if (linked && !stays && !drains.passesOn(ip.ip())) {
        // The peers have this node in their rings until they get its next report.
        drains.linger(ip.ip(), nowNanos);
      }
    }
    return next;
  }

  /**
   * Whether a member of the last quorum may serve clients unknown to this node. Say that n1's port
   * comes back, and n1 claims its IPs before it has rejoined the others. n2 has served them
   * meanwhile. n1 must drop the packets that it cannot place, because a reset would end n2's
   * connections.
   */
  private boolean mayBeCutOff(long nowNanos) {
    return lastMajority.stream().anyMatch(ring.peers()::mayRunElsewhere)
        && !Instants.hasCome(ring.cutOff().rejoinedNanos(), nowNanos);
  }

  /** Returns when {@link #build} must run again. */
  long deadlineNanos() {
    return deadlineNanos;
  }
}
