/** Turns the results of health checks into verdicts, and changes of ownership into commands. */
@Internal
@NullMarked
package dev.starling.speaker.core.health;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
