/** Finds out what keepalived's scripts and weights do, without running anything. */
@Internal
@NullMarked
package dev.starling.speaker.keepalived.analysis;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
