/** Reads and builds small JSON objects without a class for each. */
@Internal
@NullMarked
package dev.starling.speaker.status.json;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
