/** Arithmetic on the nanosecond times that events carry. Pure: it reads no clock. */
@Internal
@NullMarked
package dev.starling.speaker.core.time;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
