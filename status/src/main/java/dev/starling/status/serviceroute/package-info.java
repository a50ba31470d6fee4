/** The status field of the kernel routes that a service's setting {@code routes} asks for. */
@NullMarked
package dev.starling.status.serviceroute;

import org.jspecify.annotations.NullMarked;
