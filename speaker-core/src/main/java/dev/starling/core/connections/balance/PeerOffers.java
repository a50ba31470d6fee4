package dev.starling.core.connections.balance;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.connections.balance.buckets.BucketReport;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.election.NodeFacts;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The <i>offers</i> of the peers: the balanced IPs for which each takes new flows. The bucket
 * tables name only nodes with an offer.
 *
 * <p>Suppose that n2's speaker restarts. Its description leaves with it, but its host goes on
 * serving. If its offer ended, the owner would give n2's buckets to other nodes, and hand them back
 * seconds later. So the offer lasts through n2's restart grace, until the new speaker has sent its
 * own. The offer of a node that leaves without a grace ends at once, because flows to a dead host
 * are lost. See {@code BalanceSimTest.aRestartOfAnySpeakersMovesNoBucket} and {@code
 * aPowerCutPausesTheOtherConnectionsForOneFailover}.
 */
final class PeerOffers {
  private record Offer(HolderReport report, OfferField field, Set<Integer> keys) {}

  private final PeerField<OfferField> fields =
      new PeerField<>(OfferField.TYPE, OfferField::decode, null);
  private final Map<String, Offer> byPeer = new HashMap<>();
  private final MemberTable members;
  private final PeerHolders peers;
  private final Graces graces;
  private long withdrawals;

  PeerOffers(MemberTable members, PeerHolders peers, Graces graces) {
    this.members = members;
    this.peers = peers;
    this.graces = graces;
  }

  /** Follows the descriptions, after {@link PeerHolders#read}. */
  void read(SortedMap<String, NodeFacts> facts) {
    fields.update(members);
    fields.byNode().forEach(this::read);
    boolean ended =
        byPeer
            .keySet()
            .removeIf(
                peer ->
                    peers.isReady(peer)
                        ? !fields.byNode().containsKey(peer)
                        : !graces.covers().test(peer) && !isResuming(peer, facts.get(peer)));
    withdrawals += ended ? 1 : 0;
  }

  private void read(String peer, OfferField field) {
    HolderReport report = peers.live().get(peer);
    Offer before = byPeer.get(peer);
    if (report == null
        || !report.ready()
        || (before != null && before.report.equals(report) && before.field.equals(field))) {
      return;
    }
    var next = new Offer(report, field, field.keys(report));
    withdrawals += before == null || next.keys.containsAll(before.keys) ? 0 : 1;
    byPeer.put(peer, next);
  }

  /* A grace ends when the speaker has settled, a moment before its report is ready. */
  private boolean isResuming(String peer, @Nullable NodeFacts member) {
    return member != null && member.settled() && peers.live().containsKey(peer);
  }

  /** Returns the peers that have sent an offer, even an empty one. */
  Set<String> nodes() {
    return byPeer.keySet();
  }

  boolean has(String peer, KeptIp ip) {
    Offer offer = byPeer.get(peer);
    return offer != null && offer.keys.contains(ip.key());
  }

  boolean hasAny(String peer) {
    Offer offer = byPeer.get(peer);
    return offer != null && !offer.keys.isEmpty();
  }

  boolean any(KeptIp ip) {
    return byPeer.values().stream().anyMatch(it -> it.keys.contains(ip.key()));
  }

  /** Whether the peer's host has kept its offer, and has no speaker that could renew it. */
  boolean isRestarting(String peer) {
    return byPeer.containsKey(peer) && !peers.isReady(peer);
  }

  /** The peer must be one of {@link #nodes}. */
  HolderReport reportOf(String peer) {
    return Objects.requireNonNull(byPeer.get(peer)).report;
  }

  /** The peer must be one of {@link #nodes}. */
  BucketReport.ReturnRoutes routesOf(String peer) {
    return Objects.requireNonNull(byPeer.get(peer)).field.routes();
  }

  /** Returns a counter that grows whenever a peer stops taking some flows. */
  long withdrawals() {
    return withdrawals;
  }
}
