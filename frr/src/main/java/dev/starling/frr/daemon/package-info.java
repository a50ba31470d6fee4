/** Starts FRR's daemons under a guard, and renews the guard's lease. */
@Internal
@NullMarked
package dev.starling.frr.daemon;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
