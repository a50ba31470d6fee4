/** Sends and observes the service probes. {@code core.probe} makes the decisions. */
@Internal
@NullMarked
package dev.starling.speaker.apps.probe;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
