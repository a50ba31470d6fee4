/** The edge of the setting {@code connections.reset}. */
@NullMarked
package dev.starling.speaker.connections.reset;

import org.jspecify.annotations.NullMarked;
