/**
 * The replicated lists of connections, and the waking of their clients. These state machines run
 * beside the loop, on a thread of their own.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.reset;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
