/** Arithmetic on the nanosecond times that events carry. Pure: it reads no clock. */
@NullMarked
package dev.starling.speaker.core.time;

import org.jspecify.annotations.NullMarked;
