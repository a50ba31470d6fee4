/**
 * Tests whether forwarded packets reach each peer.
 *
 * <p>A lost probe causes a warning, but changes no ring, because real packets may still pass.
 */
@NullMarked
package dev.starling.core.connections.pathtest;

import org.jspecify.annotations.NullMarked;
