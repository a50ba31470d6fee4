/**
 * The requests to the API server, and the claims that keep an IP from being given twice. After a
 * change of their order, run AllocatorSimTest with -Dseeds=20000.
 *
 * <p>A speaker adds the Service and its resourceVersion to the IP's claim by compare-and-swap, and
 * then writes the status on condition of that version. It removes an entry only when the Service is
 * gone, or lacks the IP and has another version, so no late write can succeed. The leader delays
 * that removal to remember the Service's name. A speaker that needs the IP removes the entry by the
 * same rule. An address of spec.externalIPs takes the same path.
 */
@NullMarked
package dev.starling.ipam.claims;

import org.jspecify.annotations.NullMarked;
