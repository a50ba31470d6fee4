/**
 * The values of kept connections: the settings, what peers report, and the requests to the kernel.
 */
@NullMarked
package dev.starling.core.connections.requests;

import org.jspecify.annotations.NullMarked;
