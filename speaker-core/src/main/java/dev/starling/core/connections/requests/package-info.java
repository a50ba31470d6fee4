/**
 * The values that the decisions about connections exchange with the world: the plan's rule for an
 * IP, the report that peers send one another, and the requests to the kernel's edge with its
 * reports. The package decides nothing, so the settings, the daemon and the simulations can all use
 * it.
 */
@NullMarked
package dev.starling.core.connections.requests;

import org.jspecify.annotations.NullMarked;
