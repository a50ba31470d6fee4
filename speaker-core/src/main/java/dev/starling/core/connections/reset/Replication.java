package dev.starling.core.connections.reset;

import dev.starling.core.connections.requests.Hop;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Sends this node's list of connections to its replicas, and keeps the lists that other nodes send.
 * A <i>replica</i> is a peer that would take this node's IPs over.
 *
 * <p>Suppose that n1 loses power while a client waits for data. The client sends nothing, so it
 * would hang until its own timeout. n2 can wake it, but only if it knows the connection, and n1 can
 * no longer be asked. So n1 lists its connections every 3 s, and sends n2 the changes. After the
 * death, {@link #takeOver} turns n2's copy into a {@link Waking}. The copy lags by 5 s at most
 * ({@code ReplicationSimTest.afterAnyFaultsEachReplicaHasExactlyTheListOfFiveSecondsAgo}).
 *
 * <p>Clients decide how many connections there are, so the lists have fixed limits, and the
 * messages are paced. Otherwise a flood of connections could exhaust the heap, or crowd out the
 * heartbeats ({@code bothLimitsHoldAndARefusedListIsSentAgain}). For one thread.
 */
public final class Replication {
  /** The most connections of its own that a node lists. */
  public static final int LISTED_MAX = 100_000;

  /** The most connections that a node keeps for all its peers. */
  public static final int REPLICATED_MAX = 200_000;

  /** Leaves 2 s of a list's 5 s for reading and sending it. */
  private static final long LISTING_NANOS = 3_000_000_000L;

  /** After a listing, however long that took, there is this much time to send and to wake. */
  private static final long REST_NANOS = 2_000_000_000L;

  /** Between two messages to any replicas: at most 1.6 MB/s. */
  static final long GAP_NANOS = 3_000_000L;

  /** The failover that has changed the view or the replicas goes first. */
  private static final long RESTART_NANOS = 250_000_000L;

  /** A replica that was full may have room again. */
  private static final long RETRY_NANOS = 60_000_000_000L;

  private final OpenFlows kernel;
  private final BiConsumer<MemberId, byte[]> send;
  private final long salt;
  private final OwnFlows own;
  private final Deque<ListStream> streams = new ArrayDeque<>();
  private final Map<Long, PeerFlows> peers = new HashMap<>();
  private Map<MemberId, Set<ServiceIp>> replicas = Map.of();
  private int stream;
  private long restartNanos = Instants.NEVER;
  private long listingNanos = Instants.NEVER;
  private long sendNanos;
  private boolean justListed;

  /** {@code salt} is a random number for the hash tables. */
  public Replication(
      OpenFlows kernel, BiConsumer<MemberId, byte[]> send, long salt, long nowNanos) {
    this.kernel = kernel;
    this.send = send;
    this.salt = salt;
    own = new OwnFlows(salt);
    sendNanos = nowNanos;
  }

  /** Replaces the IPs that each member is sent. An IP has at most {@link Hop#SIZE_MAX} replicas. */
  public void replicate(Map<MemberId, Set<ServiceIp>> next, long nowNanos) {
    replicas = next;
    restartBy(nowNanos + RESTART_NANOS);
  }

  /** Follows a view. All streams restart, since a replica may have had a view without this node. */
  public void viewInstalled(List<MemberId> members, long nowNanos) {
    Map<Long, MemberId> newest = new HashMap<>();
    for (MemberId member : members) {
      newest.put(member.node(), member);
      peers.computeIfAbsent(member.node(), _ -> new PeerFlows(salt));
    }
    peers.forEach((node, peer) -> peer.follow(newest.get(node), nowNanos));
    peers.values().removeIf(peer -> peer.member() == null && peer.copies.isEmpty());
    streams.removeIf(each -> !isMember(each.replica));
    restartBy(nowNanos + RESTART_NANOS);
  }

  private boolean isMember(MemberId member) {
    PeerFlows peer = peers.get(member.node());
    return peer != null && member.equals(peer.member());
  }

  private void restartBy(long dueNanos) {
    restartNanos = Instants.earlier(restartNanos, dueNanos);
  }

  public void receive(MemberId from, byte[] payload, long nowNanos) {
    ListMessage message = ListMessage.parse(payload);
    PeerFlows peer = peers.get(from.node());
    if (message == null || peer == null || !from.equals(peer.member())) {
      return;
    }
    switch (message.kind()) {
      case ListMessage.PART, ListMessage.LAST -> {
        int opened = message.sections().stream().mapToInt(it -> it.opened().size()).sum();
        if (replicated() + opened > REPLICATED_MAX) {
          peers.values().forEach(each -> each.dropOld(nowNanos));
        }
        int answer = peer.receive(message, REPLICATED_MAX - replicated(), nowNanos);
        send.accept(from, message.reply(answer).encode());
      }
      case ListMessage.ACK, ListMessage.FULL, ListMessage.UNKNOWN -> {
        for (ListStream each : streams) {
          if (each.replica.equals(from)
              && each.acknowledge(message)
              && message.kind() != ListMessage.ACK) {
            restartBy(
                nowNanos + (message.kind() == ListMessage.FULL ? RETRY_NANOS : RESTART_NANOS));
          }
        }
      }
      default -> {}
    }
  }

  /** Does what is due, and returns when to call again. Call it after each other input too. */
  public long tick(long nowNanos) {
    if (justListed && listingNanos != Instants.NEVER) {
      listingNanos = Instants.later(listingNanos, nowNanos + REST_NANOS);
    }
    if (Instants.hasCome(restartNanos, nowNanos)) {
      restartNanos = Instants.NEVER;
      listingNanos = nowNanos;
      restart();
    }
    justListed = Instants.hasCome(listingNanos, nowNanos);
    if (justListed) {
      listingNanos = replicas.isEmpty() ? Instants.NEVER : nowNanos + LISTING_NANOS;
      own.refresh(kernel);
      streams.forEach(each -> each.follow(own));
      // The next call tells when the listing has ended.
      return nowNanos;
    }
    sendOne(nowNanos);
    long next = Instants.earlier(restartNanos, listingNanos);
    for (ListStream each : streams) {
      long due = each.deadlineNanos(nowNanos);
      next = due == Instants.NEVER ? next : Instants.earlier(next, Instants.later(due, sendNanos));
    }
    for (PeerFlows peer : peers.values()) {
      next = Instants.earlier(next, peer.expire(nowNanos));
    }
    return next;
  }

  private void restart() {
    Map<MemberId, Set<ServiceIp>> targets = new TreeMap<>(replicas);
    // An empty stream tells a former replica that its copy grows old.
    streams.stream()
        .filter(each -> !each.hasWithdrawn())
        .forEach(each -> targets.putIfAbsent(each.replica, Set.of()));
    targets.keySet().removeIf(member -> !isMember(member));
    stream++;
    streams.clear();
    targets.forEach((member, ips) -> streams.add(new ListStream(member, stream, ips)));
    own.restart(targets);
  }

  private void sendOne(long nowNanos) {
    for (int left = streams.size(); left > 0 && Instants.hasCome(sendNanos, nowNanos); left--) {
      ListStream first = streams.removeFirst();
      streams.addLast(first);
      byte[] payload = first.poll(nowNanos);
      if (payload != null) {
        sendNanos = nowNanos + GAP_NANOS;
        send.accept(first.replica, payload);
      }
    }
  }

  /**
   * Takes a dead node's connections to {@code ips} out of its list, to wake their clients. No RST
   * goes to a connection that a member lists, nor to any once the node's speaker is back ({@code
   * ReplicationSimTest.aNodeThatReturnsKeepsItsRemainingConnections}).
   */
  public Waking takeOver(String node, Set<ServiceIp> ips, long nowNanos) {
    long hash = MemberId.hash(node);
    return take(
        hash,
        hasSpeaker(hash) ? Set.of() : ips,
        (ip, flow) -> hasSpeaker(hash) || isListed(ip, flow),
        nowNanos);
  }

  /** Like {@link #takeOver}, for a host that lives on, but has given these IPs up. */
  public Waking takeOverFormer(String node, Set<ServiceIp> ips, long nowNanos) {
    return take(MemberId.hash(node), ips, this::isListed, nowNanos);
  }

  private Waking take(
      long node, Set<ServiceIp> ips, BiPredicate<ServiceIp, byte[]> mayBeAlive, long nowNanos) {
    Map<ServiceIp, FlowTable> tables = new HashMap<>();
    Set<ServiceIp> fresh = new HashSet<>();
    PeerFlows peer = peers.get(node);
    for (ServiceIp ip : ips) {
      PeerFlows.Copy copy = peer == null ? null : peer.removeEnded(ip);
      if (copy != null) {
        tables.put(ip, copy.table);
        if (!copy.isOld(nowNanos)) {
          fresh.add(ip);
        }
      }
    }
    return new Waking(tables, tables.keySet(), fresh, kernel, mayBeAlive, nowNanos);
  }

  private boolean hasSpeaker(long node) {
    PeerFlows peer = peers.get(node);
    return peer != null && peer.member() != null;
  }

  /** Whether a member lists the flow as its own. */
  private boolean isListed(ServiceIp ip, byte[] flow) {
    return peers.values().stream().anyMatch(peer -> peer.member() != null && peer.has(ip, flow));
  }

  /** Lists this node's connections to {@code ips}, whose clients are only to be tickled. */
  public Waking abandon(Set<ServiceIp> ips, long nowNanos) {
    return tickleOnly(each -> kernel.list(ips, /* handshakes= */ false, each), nowNanos);
  }

  /** Returns a waking that sends no RST, for the flows that {@code listing} passes on. */
  public Waking tickleOnly(Consumer<BiConsumer<ServiceIp, byte[]>> listing, long nowNanos) {
    Map<ServiceIp, FlowTable> tables = new HashMap<>();
    int[] room = {LISTED_MAX};
    listing.accept(
        (ip, flow) -> {
          if (room[0]-- > 0) {
            FlowTable table = tables.computeIfAbsent(ip, _ -> new FlowTable(ip, salt));
            if (table.find(flow) < 0) {
              table.add(flow, 0);
            }
          }
        });
    return new Waking(tables, Set.of(), Set.of(), kernel, (_, _) -> true, nowNanos);
  }

  /** Returns how many connections this node's own list has. */
  public int listed() {
    return own.listed();
  }

  /** Returns how many connections of other nodes this node keeps. */
  public int replicated() {
    return peers.values().stream().mapToInt(PeerFlows::size).sum();
  }

  /** Returns how many connections, own or other, found no room. */
  public int overflow() {
    return own.overflow() + peers.values().stream().mapToInt(PeerFlows::refused).sum();
  }
}
