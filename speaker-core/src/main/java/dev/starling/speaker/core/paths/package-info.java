/** Tests whether forwarded packets reach each peer. */
@Internal
@NullMarked
package dev.starling.speaker.core.paths;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
