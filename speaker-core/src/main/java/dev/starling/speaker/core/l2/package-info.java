/**
 * Announces service IPs by ARP and NDP: link selection, duplicate address probes, gratuitous
 * announcements and address defence. Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.l2;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
