/** Connects the event loop to FRR. */
@Internal
@NullMarked
package dev.starling.speaker.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
