/** Executes the core's requests to forward packets, count connections and test paths. */
@NullMarked
package dev.starling.speaker.connections.kernel;

import org.jspecify.annotations.NullMarked;
