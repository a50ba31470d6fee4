/** The settings of health checks and of the commands of a service. */
@Internal
@NullMarked
package dev.starling.speaker.config.health;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
