/** The edge of the setting {@code connections.reset}. */
@Internal
@NullMarked
package dev.starling.speaker.connections.reset;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
