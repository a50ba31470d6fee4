/** {@code starling check}, with its warnings and summaries. */
@Internal
@NullMarked
package dev.starling.speaker.cli.check;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
