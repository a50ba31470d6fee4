/** Runs {@code onClaim} and {@code onRelease}, off the loop. */
@Internal
@NullMarked
package dev.starling.speaker.hooks;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
