/** The setting {@code routes} of a service: kernel routes that only its owner has. */
@NullMarked
package dev.starling.settings.config.serviceroute;

import org.jspecify.annotations.NullMarked;
