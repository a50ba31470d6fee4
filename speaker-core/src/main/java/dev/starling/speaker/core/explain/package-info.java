/** A copy of the election for other threads, and what it would give without some nodes. */
@NullMarked
package dev.starling.speaker.core.explain;

import org.jspecify.annotations.NullMarked;
