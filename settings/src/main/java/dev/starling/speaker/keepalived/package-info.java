/**
 * Converts keepalived's configuration to Starling's settings. Pure: files come through {@link
 * dev.starling.speaker.keepalived.Sources}.
 */
@ApiStatus.Internal
@NullMarked
package dev.starling.speaker.keepalived;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
