/**
 * Announces service IPs by ARP and NDP: link selection, duplicate address probes, gratuitous
 * announcements and address defence. Pure.
 */
@NullMarked
package dev.starling.core.announce.l2;

import org.jspecify.annotations.NullMarked;
