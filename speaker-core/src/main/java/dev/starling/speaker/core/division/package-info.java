/** Decides which nodes get the flows of a balanced IP, and computes the bucket tables. */
@Internal
@NullMarked
package dev.starling.speaker.core.division;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
