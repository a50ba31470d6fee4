/**
 * Keeps clients' connections alive when an IP moves, and ends them promptly when that is
 * impossible.
 *
 * <p>A socket cannot move to another host. So when an IP moves from n1 to n2, n1 <i>drains</i>: it
 * goes on serving its old connections, and n2's kernel passes their packets to it. The nodes that
 * serve or drain an IP are its <i>holders</i>.
 *
 * <p>{@code Connections} is the part that runs all this, and the place to start reading. The
 * package {@code ring} computes who passes packets to whom, {@code pathtest} checks that such
 * packets arrive, and {@code reset} wakes the clients of a dead node. {@code requests} has the
 * values that they exchange with the kernel and the peers. An optional feature lets several nodes
 * take new connections as a {@code FlowDivider}.
 *
 * <p>The scripts that the comments name are stored under {@code chaos-tests/histories}.
 */
@NullMarked
package dev.starling.core.connections;

import org.jspecify.annotations.NullMarked;
