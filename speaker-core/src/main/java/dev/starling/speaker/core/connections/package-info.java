/** The part that runs the ring, the division and the path tests, and asks for resets. */
@Internal
@NullMarked
package dev.starling.speaker.core.connections;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
