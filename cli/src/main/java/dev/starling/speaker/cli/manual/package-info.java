/** Generates the manual page and the shell completion from the command model. */
@Internal
@NullMarked
package dev.starling.speaker.cli.manual;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
