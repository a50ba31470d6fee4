/**
 * Decides which IPs this node declares under {@code spread: even}. Start reading at {@code
 * EvenSpread}.
 *
 * <p>The election follows the declarations, so a wrong decision here costs a move, and never gives
 * an IP two owners. Pure.
 */
@NullMarked
package dev.starling.core.ownership.spread;

import org.jspecify.annotations.NullMarked;
