/**
 * Explains in sentences which node announces an IP, or why none does. ReasonsTest finds a code
 * without a sentence.
 */
@Internal
@NullMarked
package dev.starling.speaker.status.why;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
