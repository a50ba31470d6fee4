/** The part that runs the ring, the division and the path tests, and asks for resets. */
@NullMarked
package dev.starling.core.connections;

import org.jspecify.annotations.NullMarked;
