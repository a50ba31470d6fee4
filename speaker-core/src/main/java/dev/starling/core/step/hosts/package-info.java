/**
 * The <i>host evidence</i>: whether the kernel of a peer still replies while its speaker is silent
 * or gone. Pure.
 *
 * <p>A part that needs to know creates a {@code WatchedHost}, and applies its own threshold to the
 * misses. {@code HostEvidence} orders the probes of all parts from one thread at the edge, and
 * passes the results on. That thread runs the {@code ProbeSchedule}, and so do the simulations.
 */
@NullMarked
package dev.starling.core.step.hosts;

import org.jspecify.annotations.NullMarked;
