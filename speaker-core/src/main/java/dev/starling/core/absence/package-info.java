/**
 * How long an IP waits for an owner that is absent but may not have failed. Pure.
 *
 * <p>The election gives an IP to the next node as soon as its owner leaves the view. That is right
 * after a power cut. In other cases it would break connections or promote a second database for no
 * reason, and each of those has a package:
 *
 * <ul>
 *   <li>{@code restart}: the owner's speaker restarts, while its host serves on.
 *   <li>{@code stall}: the owner's speaker stands still, while its host serves on.
 *   <li>{@code delay}: the operator prefers a short outage to a move, and has set {@code
 *       takeoverDelay}.
 *   <li>{@code primary}: the owner runs a database's primary, and no other host may be promoted
 *       until it has certainly stopped.
 * </ul>
 *
 * <p>The scripts that the comments name are histories of faults, in chaos-tests/histories.
 */
@NullMarked
package dev.starling.core.absence;

import org.jspecify.annotations.NullMarked;
