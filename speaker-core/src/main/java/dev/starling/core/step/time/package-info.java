/** Arithmetic on the times that events carry, and durations as text. Pure: it reads no clock. */
@NullMarked
package dev.starling.core.step.time;

import org.jspecify.annotations.NullMarked;
