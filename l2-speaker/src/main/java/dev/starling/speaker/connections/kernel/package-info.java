/** Executes the core's requests to forward packets, count connections and probe hosts. */
@Internal
@NullMarked
package dev.starling.speaker.connections.kernel;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
