/** What {@code why} says of a service's {@code gateway} for replies. */
@NullMarked
package dev.starling.status.gateway;

import org.jspecify.annotations.NullMarked;
