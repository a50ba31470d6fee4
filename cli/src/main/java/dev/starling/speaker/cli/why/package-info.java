/** The command {@code starling why}. */
@Internal
@NullMarked
package dev.starling.speaker.cli.why;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
