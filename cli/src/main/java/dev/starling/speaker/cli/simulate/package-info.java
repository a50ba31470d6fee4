/** The command {@code starling simulate}. */
@Internal
@NullMarked
package dev.starling.speaker.cli.simulate;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
