/**
 * What the core asks of the disk, the network and the fence for its primaries, and the answers. The
 * core does no I/O, so these records cross to the <i>edges</i>, the daemon's threads that do. Pure.
 */
@NullMarked
package dev.starling.core.absence.primary.edge;

import org.jspecify.annotations.NullMarked;
