/**
 * Turns check results into verdicts, and changes of ownership into commands. See MixedSimTest.
 *
 * <p>One refused connection fails a check, because nothing listens. A timeout must repeat, because
 * load also causes timeouts. Checks resolve no names, since a DNS outage would fail all nodes
 * together.
 *
 * <p>Only the command for the final state runs, because a queue would replay a stale promotion. A
 * standby runs {@code onRelease} at its start, because nothing else would demote the application
 * after a crash. {@code onStateChange} has its own queue and slots, so that a mail server that
 * hangs delays no demotion. A returning host reports {@code standby} before {@code owner}, because
 * the first script may prepare what the second needs.
 *
 * <p>The daemon runs {@link CommandScheduler} outside the core's step. For each service, a claim or
 * a release takes this path:
 *
 * <ol>
 *   <li>{@link ServiceTracker} derives it from the owners, and {@link Lapses} says when a lost
 *       lease counts as a release. For a service with a primary, {@link OrderBook} takes the core's
 *       order instead.
 *   <li>The change waits in {@link Transitions}, where a later change of the same IP replaces it.
 *   <li>The scheduler starts the command when the service runs no other, and a slot is free. A
 *       claim also needs the lease, and is confirmed again just before its process starts.
 *   <li>{@link StateChanges} then queues the host's new state for {@code onStateChange}.
 * </ol>
 */
@NullMarked
package dev.starling.core.health;

import org.jspecify.annotations.NullMarked;
