/** Keeps service IPs on {@code lo} as the core requests, and diagnoses the host's addresses. */
@Internal
@NullMarked
package dev.starling.speaker.announce.address;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
