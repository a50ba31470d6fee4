/** The kernel routes that a service's owner has on its host: the setting {@code routes}. */
@NullMarked
package dev.starling.core.announce.serviceroute;

import org.jspecify.annotations.NullMarked;
