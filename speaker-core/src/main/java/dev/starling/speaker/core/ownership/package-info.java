/**
 * Decides which service IPs this node owns. It does not know how an IP is announced: that is the
 * job of an {@code Advertiser}. Pure. LastOwnerSimTest and MixedSimTest cover head starts.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.ownership;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
