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
 */
@NullMarked
package dev.starling.core.health;

import org.jspecify.annotations.NullMarked;
