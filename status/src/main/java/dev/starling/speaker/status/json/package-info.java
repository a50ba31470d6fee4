/** Maps records to JSON and back. */
@Internal
@NullMarked
package dev.starling.speaker.status.json;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
