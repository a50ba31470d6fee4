package dev.starling.core.connections;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.requests.KernelReport;
import dev.starling.core.connections.ring.CutOff;
import dev.starling.core.connections.ring.Forwarding;
import dev.starling.core.connections.ring.HostSilence;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Ranks;
import dev.starling.core.connections.ring.Rings;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/** Decides for which IPs this node passes packets on, and builds their {@link Rings}. */
final class RingBuilder {
  /** What it only reads. */
  record Inputs(
      String node,
      MemberTable members,
      PeerHolders peers,
      HostSilence silence,
      CutOff cutOff,
      Forwarding forwarding) {}

  private final Inputs in;
  private final Ranks ranks;
  private final LocalDrains drains;
  private Set<String> lastMajority = Set.of();
  private long deadlineNanos = Instants.NEVER;

  RingBuilder(Inputs in, Ranks ranks, LocalDrains drains) {
    this.in = in;
    this.ranks = ranks;
    this.drains = drains;
  }

  Rings build(
      List<KeptIp> ips, Set<ServiceIp> serving, KernelReport.Support support, long nowNanos) {
    Set<Integer> declared = ranks.declared();
    boolean doubts = mayBeCutOff(nowNanos);
    Rings.Knowledge knowledge =
        in.cutOff.isOutdated()
            ? Rings.Knowledge.OUTDATED
            : doubts || in.peers.isAnyMerging()
                ? Rings.Knowledge.PARTIAL
                : Rings.Knowledge.COMPLETE;
    var next =
        new Rings(
            in.node,
            support.cards(),
            in.peers,
            in.silence,
            ranks,
            in.members.knownNodes().size(),
            knowledge);
    deadlineNanos =
        Instants.earlier(
            ranks.expire(nowNanos), doubts ? in.cutOff.rejoinedNanos() : Instants.NEVER);
    for (KeptIp ip : ips) {
      boolean own = serving.contains(ip.ip()) || drains.all().containsKey(ip.ip());
      // The rule of a host without a speaker cannot change, and may still lead here.
      boolean needed = own || (in.forwarding.covers(ip.ip()) && in.peers.isHeldByAbsent(ip));
      boolean linked = declared.contains(ip.key()) && in.forwarding.covers(ip.ip());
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
    if (2 * (in.peers.live().size() + 1) > in.members.knownNodes().size()) {
      lastMajority = Set.copyOf(in.peers.live().keySet());
    }
    return lastMajority.stream().anyMatch(in.peers::mayRunElsewhere)
        && !Instants.hasCome(in.cutOff.rejoinedNanos(), nowNanos);
  }

  /** Returns when {@link #build} must run again. */
  long deadlineNanos() {
    return deadlineNanos;
  }
}
