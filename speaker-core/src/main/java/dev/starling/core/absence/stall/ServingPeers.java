package dev.starling.core.absence.stall;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The stalled peers whose hosts still serve, while their graces have just ended.
 *
 * <p>Suppose that n1's speaker wakes from a stall. It has no lease until its next heartbeats, so it
 * cannot answer yet. Or n1's grace is revoked, and the view that evicts it has yet to come. In both
 * cases the node that is next in line for each IP goes on answering ARP with n1's MAC address, so
 * that new clients do not wait.
 *
 * <p>The answers end if n1's host stops answering, n1 leaves the view, or another host announces
 * the IP.
 */
final class ServingPeers {
  private final Map<MemberId, SilentPeer> peers = new TreeMap<>();
  private long revision;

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
      peer.resumed = true;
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

  void viewInstalled(View view) {
    removeIf(peer -> !view.members().contains(peer.member));
  }

  /** Clients follow an announcement, so no answer may lead them back. */
  void announced(ServiceIp ip, String mac) {
    removeIf(
        peer ->
            peer.resumed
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
