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

/** Decides for which IPs this node passes packets on, and builds their {@link Rings}. */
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

  Rings build(
      List<KeptIp> ips, Set<ServiceIp> serving, KernelReport.Support support, long nowNanos) {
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
      }
      boolean stays = needed && ranks.declared().contains(ip.key());
      if (linked && !stays && !drains.passesOn(ip.ip())) {
        // The peers have this node in their rings until they get its next report.
        drains.linger(ip.ip(), nowNanos);
      }
    }
    return next;
  }

  /** A node whose port comes back may claim its IPs again before it has rejoined the others. */
  private boolean mayBeCutOff(long nowNanos) {
    return lastMajority.stream().anyMatch(ring.peers()::mayRunElsewhere)
        && !Instants.hasCome(ring.cutOff().rejoinedNanos(), nowNanos);
  }

  /** Returns when {@link #build} must run again. */
  long deadlineNanos() {
    return deadlineNanos;
  }
}
