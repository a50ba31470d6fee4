/**
 * Talks to a daemon's vty socket, and parses its replies.
 *
 * <p>The protocol is undocumented, but {@code frr-reload.py} takes half a second, and a route must
 * follow a health check within 100 ms.
 */
@NullMarked
package dev.starling.frr.vty;

import org.jspecify.annotations.NullMarked;
