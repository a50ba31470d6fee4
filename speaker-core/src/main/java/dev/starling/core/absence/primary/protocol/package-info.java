/**
 * The rules that give a service one primary, as one state machine without a clock or a network.
 * Pure. {@code PrimaryCheckerTest} drives it through every order of a small set of faults, and
 * shows a bad history for each of the five rules when that rule is turned off:
 *
 * <ul>
 *   <li><i>Memory</i> ({@code TermHistory}): a host that has missed a promotion is not promoted.
 *   <li><i>Proof</i> ({@code Rivals}): nobody is promoted until the old primary has certainly
 *       stopped.
 *   <li><i>Tie</i> ({@code Rivals}): half of the hosts are a quorum only with a witness or a fence.
 *   <li><i>Stay</i> ({@code Rivals}): a primary stays while no rival can be promoted, and no
 *       longer.
 *   <li><i>Fitness</i> ({@code PrimaryMachine}): a standby that has fallen behind is not promoted.
 * </ul>
 */
@NullMarked
package dev.starling.core.absence.primary.protocol;

import org.jspecify.annotations.NullMarked;
