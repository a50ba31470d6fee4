/**
 * Starts, wires and stops a speaker process. It makes no decisions, and only the entry points
 * import it.
 */
@NullMarked
package dev.starling.speaker.app;

import org.jspecify.annotations.NullMarked;
