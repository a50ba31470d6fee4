/** The YAML tree of a settings file, and the faults that point into it. */
@Internal
@NullMarked
package dev.starling.speaker.config.yaml;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
