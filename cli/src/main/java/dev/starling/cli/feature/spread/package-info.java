/**
 * What the commands say about the setting {@code spread: even}, which gives each node the same
 * number of IPs.
 */
@NullMarked
package dev.starling.cli.feature.spread;

import org.jspecify.annotations.NullMarked;
