/**
 * Converts keepalived's configuration to Starling's settings. Pure: files come through {@link
 * dev.starling.speaker.keepalived.Sources}.
 */
@NullMarked
package dev.starling.speaker.keepalived;

import org.jspecify.annotations.NullMarked;
