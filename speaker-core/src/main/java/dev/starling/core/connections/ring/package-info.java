/**
 * Keeps TCP connections when an IP moves. See RingSimTest and WakingSimTest.
 *
 * <p><b>The ring.</b> The <i>holders</i> of an IP are the nodes that serve it or drain its
 * connections. Suppose that it has moved from n1 to n2, and on to n3. Packets arrive at n3. Each
 * kernel passes on those of connections that it does not know, in the order of the names: n3, n1,
 * n2. A packet that nobody knows gets a reset.
 *
 * <p><b>Tails and the chain.</b> The rules run in the kernel, so a host serves its connections on
 * while its speaker is gone. But its rule cannot change any more, and will expire, so the ring must
 * not depend on it. Such an <i>absent</i> holder becomes a <i>tail</i>: it gets a packet only after
 * the whole ring. From there the packet follows the <i>chain</i>, in which each holder leads to the
 * one that joined before it, and so reaches the other absent holders.
 *
 * <p><b>Changes.</b> The members change their rules at different times. So an absent holder stays
 * in the ring until each member knows that it is gone, and 0.5 s longer, or 0.25 s after a stop.
 * Several such holders leave in the order of their departure, each within 9 s. A holder whose host
 * answers no probe does not wait for late members, unless the probing node lacks its lease. A
 * holder that returns keeps its former place too, until each member has handled the view and none
 * is stalled, for 8 s at most. After a crash, the rules that lead to an older holder last for the
 * drain time.
 *
 * <p><b>Doubt.</b> A client repeats a dropped packet, but a reset is final. So a node that may have
 * missed a holder drops an unknown packet. That applies while the node is cut off, for up to 5 s
 * after it has lost its quorum, and for 1 s after a merge.
 *
 * <p>{@code PeerHolders} and {@code LocalDrains} know who holds what, {@code Rings} computes the
 * rules from that, and {@code Forwarding} sends them to the kernel.
 */
@NullMarked
package dev.starling.core.connections.ring;

import org.jspecify.annotations.NullMarked;
