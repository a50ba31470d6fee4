/** How long an IP waits for an owner that restarts or stalls, or may still be a primary. Pure. */
@NullMarked
package dev.starling.core.absence;

import org.jspecify.annotations.NullMarked;
