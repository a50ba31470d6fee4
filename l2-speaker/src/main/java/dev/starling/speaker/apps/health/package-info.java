/** Runs the health checks, off the loop, and posts each service's health to the core. */
@Internal
@NullMarked
package dev.starling.speaker.apps.health;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
