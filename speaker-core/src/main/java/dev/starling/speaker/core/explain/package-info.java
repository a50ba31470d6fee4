/** A copy of the election for other threads, and what it would give without some nodes. */
@Internal
@NullMarked
package dev.starling.speaker.core.explain;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
