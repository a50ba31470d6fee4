/**
 * The optional feature {@code balance}: all fit nodes serve an IP, and not only its owner. {@code
 * Balancing} is its way into the core, and {@code pipeline.Parts} the only class there that names
 * it. See BalanceSimTest.
 *
 * <p>Packets still arrive at the owner, say n1. Its kernel hashes each new <i>flow</i>, a TCP
 * connection or a UDP exchange, to a <i>bucket</i>, and passes it to that bucket's node, which
 * replies directly. A node's buckets are its <i>share</i>. Every node has the table, so any can
 * become the owner at once. When buckets move, the ring of {@code connections.ring} still finds
 * each open TCP connection.
 *
 * <p>n2 gets a share in three steps. It <i>offers</i> to take flows ({@code OwnOffers}), n1 proves
 * that forwarded packets reach it ({@code ProvenPaths}), and n1 puts it into its table ({@code
 * BucketDivision}). n2 loses the share if its clients' handshakes fail so much more often than n1's
 * that the chance is below one in a million ({@code FailingPeers}).
 *
 * <p>UDP has no handshake that marks a new flow, so each node records the flows that it serves. A
 * node sends an unknown datagram round the serving nodes, and serves it only if it returns.
 * <i>Sticky</i> clients, all of whose flows go to one node, find that node in the same way.
 */
@NullMarked
package dev.starling.core.connections.balance;

import org.jspecify.annotations.NullMarked;
