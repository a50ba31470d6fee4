/**
 * Ends the connections of a dead node, so that its clients reconnect and do not hang.
 *
 * <p>Suppose that n1 loses power while a client waits for data. The client sends nothing, so it
 * never learns of that. While n1 lives, {@code Replication} therefore copies its list of
 * connections to its successor n2, the <i>replica</i>. After n1's death, a {@code Waking} on n2
 * gets each client to reveal its sequence number, and resets it. A <i>flow</i> is one connection,
 * named by its addresses and ports.
 *
 * <p>These state machines run beside the loop, on a thread of their own, because a list may have
 * 100,000 entries. See ReplicationSimTest.
 *
 * <p>The firewall pf drops the SYN-ACK that wakes a client, because its numbers are outside the
 * window.
 */
@NullMarked
package dev.starling.core.connections.reset;

import org.jspecify.annotations.NullMarked;
