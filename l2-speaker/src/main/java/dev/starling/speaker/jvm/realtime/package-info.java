/**
 * The CPU priority of this process: a nice value by default, and real-time scheduling where it is
 * wanted. Touches /proc/self and libc's {@code setpriority} and {@code sched_setscheduler}.
 */
@NullMarked
package dev.starling.speaker.jvm.realtime;

import org.jspecify.annotations.NullMarked;
