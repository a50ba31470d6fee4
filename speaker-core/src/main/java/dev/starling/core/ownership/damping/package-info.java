/**
 * Delays the failback to a node that keeps failing. It changes only what this node declares, and
 * never the election. Start reading at {@code FailbackDamping}.
 *
 * <p>Only a failure that moved an IP counts, or a restart of the switch would damp every node.
 */
@NullMarked
package dev.starling.core.ownership.damping;

import org.jspecify.annotations.NullMarked;
