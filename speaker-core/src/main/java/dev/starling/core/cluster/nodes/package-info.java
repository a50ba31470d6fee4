/**
 * What this speaker knows of each node, in or outside its view. Pure.
 *
 * <p>The member table forgets a node when it leaves the view, which is just when the graces and the
 * head start must know about it. {@code NodeRecords} keeps one {@code NodeRecord} for each node,
 * with its host's addresses, its speakers and its {@code Restart}. ARCHITECTURE.md draws the
 * states.
 *
 * <p>{@code KernelProbes} and {@code DeadHostCheck} judge whether the host of a restarting speaker
 * still runs.
 */
@NullMarked
package dev.starling.core.cluster.nodes;

import org.jspecify.annotations.NullMarked;
