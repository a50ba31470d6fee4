/**
 * Answers ARP and NDP requests, schedules announcements, and detects other hosts' claims. It does
 * no I/O; the caller supplies the clock and the permit.
 */
@NullMarked
package dev.starling.arpndp.responder;

import org.jspecify.annotations.NullMarked;
