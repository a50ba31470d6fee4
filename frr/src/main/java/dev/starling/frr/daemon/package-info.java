/** Starts FRR's daemons under a guard, and renews the guard's lease. */
@NullMarked
package dev.starling.frr.daemon;

import org.jspecify.annotations.NullMarked;
