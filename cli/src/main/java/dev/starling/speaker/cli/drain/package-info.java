/** The commands {@code drain} and {@code undrain}, and how they wait for the move. */
@Internal
@NullMarked
package dev.starling.speaker.cli.drain;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
