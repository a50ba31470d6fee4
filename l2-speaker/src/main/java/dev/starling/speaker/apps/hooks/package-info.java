/** Runs the commands of the services, off the loop. */
@Internal
@NullMarked
package dev.starling.speaker.apps.hooks;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
