/**
 * Keeps TCP connections when an IP moves. The <i>holders</i> of an IP are the nodes that serve it
 * or drain its connections. They form a ring, in which each kernel passes on the packets of
 * connections that it does not know. See RingSimTest and WakingSimTest.
 *
 * <p>A holder whose speaker is gone stays in the ring until each member knows that, and 0.5 s
 * longer, or 0.25 s after a stop. Its rule cannot learn of later changes, so several such holders
 * leave in the order of their departure, each within 9 s. A holder that returns keeps its former
 * place too, until each member has handled the view and none is stalled, for 8 s at most. A holder
 * whose host answers no probe does not wait for late members, unless the probing node lacks its
 * lease. After a crash, the rules that lead to an older holder last for the drain time.
 *
 * <p>A node that may have missed a holder drops an unknown packet instead of resetting its
 * connection. That applies while the node is cut off, for up to 5 s after it has lost its quorum,
 * and for 1 s after a merge.
 */
@NullMarked
package dev.starling.core.connections.ring;

import org.jspecify.annotations.NullMarked;
