/** Tunes the process for a fast failover and a small footprint: warm-up, timers and heap. */
@Internal
@NullMarked
package dev.starling.speaker.jvm;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
