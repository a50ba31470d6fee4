/**
 * Tests whether forwarded packets reach each peer. A packet that n1 passes on to n2 has a client's
 * IP address but n1's MAC address, and some switches and firewalls drop it. Without a test, the
 * first sign would be connections that break in a move. Start at {@code PathTests}, and see
 * PathSimTest.
 *
 * <p>A lost probe causes a warning, but changes no ring, because real packets may still pass.
 */
@NullMarked
package dev.starling.core.connections.pathtest;

import org.jspecify.annotations.NullMarked;
