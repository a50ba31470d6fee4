/**
 * Finds out whether the hosts outside the view, and this host's witnesses, still answer. Pure.
 *
 * <p>A standby is promoted only when the old primary's whole host has been silent for {@code
 * takeoverDelay}, on every network that the two share. In a <i>tie</i>, where each side has half of
 * the hosts, it also needs its <i>witnesses</i>: hosts outside the cluster, usually the routers.
 * {@code PrimaryHostProbes} schedules both kinds of probe.
 */
@NullMarked
package dev.starling.core.absence.primary.probe;

import org.jspecify.annotations.NullMarked;
