/** bin/bench --bgp: Starling and MetalLB announce to the same router, and get the same faults. */
@Internal
@NullMarked
package dev.starling.chaos.bgp.bench;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
