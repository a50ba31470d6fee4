/**
 * Decides which service IPs this node keeps on its loopback interface, and when. Pure.
 *
 * <p>The address is on {@code lo}, because on a card the kernel would answer ARP after the speaker
 * has died. It expires, because with a permanent one a standby's own connections would never reach
 * the owner. A new owner adds it before it announces the IP, or the kernel would drop the clients'
 * packets.
 */
@NullMarked
package dev.starling.core.announce.address;

import org.jspecify.annotations.NullMarked;
