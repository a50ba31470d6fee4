/** The thread of an edge that repeats one task. */
@NullMarked
package dev.starling.speaker.routine;

import org.jspecify.annotations.NullMarked;
