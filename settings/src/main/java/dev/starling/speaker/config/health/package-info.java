/** The settings of health checks and of the commands {@code onClaim} and {@code onRelease}. */
@Internal
@NullMarked
package dev.starling.speaker.config.health;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
