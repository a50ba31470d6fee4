/** Connects the event loop to FRR. */
@Internal
@NullMarked
package dev.starling.speaker.announce.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
