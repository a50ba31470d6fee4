/** The setting {@code gateway} of services and pools: the router for the replies from their IPs. */
@NullMarked
package dev.starling.settings.config.gateway;

import org.jspecify.annotations.NullMarked;
