/** Routes the replies of service IPs by the setting {@code gateway}. */
@Internal
@NullMarked
package dev.starling.speaker.connections.gateway;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
