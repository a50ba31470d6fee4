/** What the settings of a host mean for the core. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.plan;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
