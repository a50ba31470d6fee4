/**
 * Starts, wires and stops a speaker process. It makes no decisions, and only the entry points
 * import it.
 */
@Internal
@NullMarked
package dev.starling.speaker.app;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
