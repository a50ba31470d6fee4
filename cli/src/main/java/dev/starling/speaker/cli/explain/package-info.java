/** The commands {@code why} and {@code simulate}, which explain the election. */
@Internal
@NullMarked
package dev.starling.speaker.cli.explain;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
