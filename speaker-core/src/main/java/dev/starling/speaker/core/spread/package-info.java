/**
 * Decides which IPs this node declares under {@code spread: even}. The election follows the
 * declarations, so a wrong decision here costs a move, and never gives an IP two owners. Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.spread;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
