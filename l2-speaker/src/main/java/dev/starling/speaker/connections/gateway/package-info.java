/** Routes the replies of service IPs by the setting {@code gateway}. */
@NullMarked
package dev.starling.speaker.connections.gateway;

import org.jspecify.annotations.NullMarked;
