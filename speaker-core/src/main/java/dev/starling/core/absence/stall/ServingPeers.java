package dev.starling.core.absence.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.absence.stall.SilentPeer.Outcome;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The stalled peers whose hosts still serve, also after a view has evicted them.
 *
 * <p>Suppose that n1's speaker stalls, and n3 fails meanwhile. n3's IPs would go to n1, which
 * cannot claim them, so the members evict n1 before the end of its <i>stall grace</i>. But n1's
 * host still serves n1's own IPs. Without this class the eviction would move those too, and promote
 * a standby in the place of a healthy primary. So they stay reserved for n1 until its grace would
 * have ended, and the node that is next in line for each goes on answering ARP with n1's MAC
 * address. The script {@code two-successors} shows that.
 *
 * <p>The answers end early if n1's host stops answering, n1 returns, or another host announces the
 * IP.
 */
final class ServingPeers {
  private final OwnerTable table;
  private final Map<MemberId, SilentPeer> peers = new TreeMap<>();
  private long revision;

  ServingPeers(OwnerTable table) {
    this.table = table;
  }

  void put(SilentPeer peer) {
    peers.put(peer.member, peer);
  }

  void remove(MemberId member) {
    revision += peers.remove(member) == null ? 0 : 1;
  }

  /** A speaker that wakes has no lease until the next heartbeats, so the answers go on briefly. */
  void resumed(MemberId member, Collection<Map<ServiceIp, MacAddress>> answers, long untilNanos) {
    SilentPeer peer = peers.get(member);
    // The detector has each view first, so it reports no heartbeat of an evicted peer.
    if (peer != null) {
      peer.outcome = Outcome.RESUMED;
      answers.forEach(onLink -> peer.lastAnswered.addAll(onLink.keySet()));
      peer.endNanos = Instants.earlier(peer.endNanos, untilNanos);
    }
  }

  private void removeIf(Predicate<SilentPeer> test) {
    revision += peers.values().removeIf(test) ? 1 : 0;
  }

  Collection<SilentPeer> all() {
    return peers.values();
  }

  /** Returns a counter that grows whenever an answer must end. */
  long revision() {
    return revision;
  }

  /** Reserves the IPs of each peer that {@code view} evicts, except for {@code ungraced}. */
  void viewInstalled(View view, Set<ServiceIp> ungraced, int misses, long nowNanos) {
    expire(nowNanos);
    removeIf(
        peer ->
            peer.outcome == Outcome.EVICTED
                ? view.isMerge()
                    || view.members().stream().anyMatch(it -> it.node() == peer.member.node())
                : !view.members().contains(peer.member)
                    && (peer.outcome == Outcome.RESUMED || peer.hasFailingLink(misses)));
    for (SilentPeer peer : all()) {
      if (peer.outcome != Outcome.EVICTED && !view.members().contains(peer.member)) {
        peer.outcome = Outcome.EVICTED;
        Set<ServiceIp> ips = peer.servedIps();
        ips.removeAll(ungraced);
        table.tenures.apply(new Evidence.EvictedEarly(peer.node, ips, peer.endNanos));
      }
    }
  }

  /** Clients follow an announcement, so no answer may lead them back. */
  void announced(ServiceIp ip, String mac) {
    removeIf(
        peer ->
            peer.outcome != Outcome.OPEN
                && peer.node.equals(peer.knownOwners.get(ip))
                && MacAddress.parse(mac).filter(peer.macs::containsValue).isEmpty());
  }

  void expire(long nowNanos) {
    if (!peers.isEmpty()) {
      removeIf(peer -> Instants.hasCome(peer.endNanos, nowNanos));
    }
  }

  long deadlineNanos() {
    long next = Instants.NEVER;
    for (SilentPeer peer : all()) {
      next = Instants.earlier(next, peer.endNanos);
    }
    return next;
  }
}
