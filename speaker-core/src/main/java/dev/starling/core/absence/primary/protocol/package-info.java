/**
 * The rules that give a service one primary, as one state machine without a clock or a network.
 * Pure. A promotion needs the three facts of a {@code Clearance}, and what is unknown blocks it.
 * {@code PrimaryCheckerTest} drives the machine through every order of a small set of faults, and
 * shows a bad history for each rule when that rule is turned off.
 *
 * <ul>
 *   <li><i>The old primary has stopped</i> ({@code Rivals}): by its own demotion, a fence, or a
 *       silence that it cannot outlast. A failed check or an edit is no proof.
 *   <li><i>This host is current</i> ({@code OwnData}, {@code Lag}, {@code TermHistory}): it has
 *       missed no promotion, and has not fallen behind.
 *   <li><i>This side may decide</i> ({@code Rivals}, {@code TermHistory}): it has a quorum, or wins
 *       a tie by a witness or a fence, and enough of its hosts have a record.
 * </ul>
 *
 * <p>A primary stays while no rival can be promoted, and no longer. {@code Redundancy} lets it go
 * on without its standbys.
 */
@NullMarked
package dev.starling.core.absence.primary.protocol;

import org.jspecify.annotations.NullMarked;
