/** Brings FRR's daemons to the desired state, and polls their state. */
@Internal
@NullMarked
package dev.starling.frr.driver;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
