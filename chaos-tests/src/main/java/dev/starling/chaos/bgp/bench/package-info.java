/** bin/bench --bgp: Starling and MetalLB announce to the same router, and get the same faults. */
@NullMarked
package dev.starling.chaos.bgp.bench;

import org.jspecify.annotations.NullMarked;
