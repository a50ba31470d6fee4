package dev.starling.membership.diagnose;

import dev.starling.membership.DropReason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the receiving threads have seen of each expected peer, and of a few unexpected senders. They
 * write without waiting for the {@link Diagnoser}, which alone adds and removes peers.
 */
public final class HeardSenders {
  /** The most unexpected senders that are recorded, because a flood may forge its addresses. */
  static final int FOREIGN_HOSTS_MAX = 8;

  private final Map<InetSocketAddress, PeerEvidence> peers = new ConcurrentHashMap<>();
  private final Map<InetAddress, Long> foreignHosts = new ConcurrentHashMap<>();

  /**
   * A datagram was refused.
   *
   * @param aheadSeconds how far the time in its header is ahead of this host's, if it has one
   */
  public void refused(
      InetSocketAddress source, DropReason reason, int aheadSeconds, long nowNanos) {
    peer(source).ifPresent(peer -> peer.refused(reason, aheadSeconds, nowNanos));
  }

  /** What looks like a speaker's frame came from an address that is not expected. */
  public void foreignHostSeen(InetAddress source, long nowNanos) {
    if (foreignHosts.size() < FOREIGN_HOSTS_MAX || foreignHosts.containsKey(source)) {
      foreignHosts.put(source, nowNanos);
    }
  }

  /** Records the hash of the cluster name that {@code source} has sent. */
  public void noticed(InetAddress source, ClusterNotice notice, long nowNanos) {
    peer(new InetSocketAddress(source, notice.port()))
        .ifPresent(peer -> peer.notice = new Seen<>(notice, nowNanos));
  }

  /**
   * An authentic inquiry came from {@code source}.
   *
   * @param atClusterPort whether it came to the cluster port, and not to the inquiry socket
   * @return the reply to send, if the inquiry is a request from an expected peer
   */
  public Optional<Inquiry> inquired(
      InetAddress source, Inquiry inquiry, boolean atClusterPort, long nowNanos) {
    return peer(new InetSocketAddress(source, inquiry.port()))
        .flatMap(peer -> peer.inquired(inquiry, atClusterPort, nowNanos));
  }

  /** The member at {@code address} is leaving the group. */
  public void left(InetSocketAddress address, long nowNanos) {
    peer(address).ifPresent(peer -> peer.goodbye = new Seen<>(true, nowNanos));
  }

  PeerEvidence track(InetSocketAddress address, long nowNanos) {
    return peers.computeIfAbsent(address, _ -> new PeerEvidence(nowNanos));
  }

  /** Lets the silence of each peer count from now. */
  void restart(long nowNanos) {
    peers.values().forEach(peer -> peer.trackedSinceNanos = nowNanos);
  }

  void retain(Set<InetSocketAddress> addresses) {
    peers.keySet().retainAll(addresses);
  }

  /** Returns the foreign hosts seen since {@code sinceNanos}, and forgets the others. */
  List<InetAddress> foreignHostsSince(long sinceNanos) {
    foreignHosts.values().removeIf(seen -> seen - sinceNanos < 0);
    return List.copyOf(foreignHosts.keySet());
  }

  private Optional<PeerEvidence> peer(InetSocketAddress address) {
    return Optional.ofNullable(peers.get(address));
  }
}
