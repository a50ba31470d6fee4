/**
 * Keeps the IPs of a peer in service while its speaker is stalled
 * (docs/explanation/design-detection.md).
 */
@Internal
@NullMarked
package dev.starling.speaker.core.stall;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
