/** Keeps the IPs of a peer in service while its speaker is stalled (decision 60). */
@Internal
@NullMarked
package dev.starling.speaker.core.stall;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
