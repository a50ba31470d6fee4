/**
 * The daemon's part of the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
@NullMarked
package dev.starling.speaker.feature.balance;

import org.jspecify.annotations.NullMarked;
