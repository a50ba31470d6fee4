/** Tunes the process for a fast failover and a small footprint: warm-up, timers and heap. */
@NullMarked
package dev.starling.speaker.jvm;

import org.jspecify.annotations.NullMarked;
