/**
 * Divides the flows of a balanced IP among the nodes, in bucket tables. See BalanceSimTest.
 *
 * <p>A peer loses its share only if its handshakes fail so much more often than the owner's that
 * the chance is below one in a million.
 *
 * <p>UDP has no handshake that marks a new flow, so each node records the flows that it serves. A
 * node sends an unknown datagram round the serving nodes, and serves it only if it returns. Sticky
 * clients find their node in the same way.
 */
@NullMarked
package dev.starling.core.connections.balance;

import org.jspecify.annotations.NullMarked;
