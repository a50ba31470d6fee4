/**
 * The settings {@code announce: [provider]} and {@code routeCommand}: the owner has a hosting
 * provider's API route an IP to it.
 */
@NullMarked
package dev.starling.settings.config.provider;

import org.jspecify.annotations.NullMarked;
