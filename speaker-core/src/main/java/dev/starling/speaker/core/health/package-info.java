/** Turns check results into verdicts, and changes of ownership into commands. See MixedSimTest. */
@Internal
@NullMarked
package dev.starling.speaker.core.health;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
