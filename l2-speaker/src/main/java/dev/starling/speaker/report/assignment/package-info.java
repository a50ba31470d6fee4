/** Turns the allocator's state into status fields and problems. It decides nothing. */
@Internal
@NullMarked
package dev.starling.speaker.report.assignment;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
