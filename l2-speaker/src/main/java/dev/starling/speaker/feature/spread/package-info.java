/**
 * The daemon's part of the setting {@code spread: even}, which gives each node the same number of
 * IPs.
 */
@NullMarked
package dev.starling.speaker.feature.spread;

import org.jspecify.annotations.NullMarked;
