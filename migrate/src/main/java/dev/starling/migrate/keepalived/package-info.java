/**
 * Converts keepalived's configuration to Starling's settings. Pure: files come through {@link
 * dev.starling.migrate.keepalived.Sources}.
 */
@NullMarked
package dev.starling.migrate.keepalived;

import org.jspecify.annotations.NullMarked;
