/** Tunes the JVM for a fast failover and a small footprint: warm-up and heap trimming. */
@Internal
@NullMarked
package dev.starling.speaker.jvm;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
