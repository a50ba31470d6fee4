/**
 * Converts keepalived's configuration to Starling's settings. Pure: files come through {@link
 * dev.starling.settings.keepalived.Sources}.
 */
@NullMarked
package dev.starling.settings.keepalived;

import org.jspecify.annotations.NullMarked;
