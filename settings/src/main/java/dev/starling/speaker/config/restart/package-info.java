/** The setting {@code restartGrace}. */
@Internal
@NullMarked
package dev.starling.speaker.config.restart;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
