/** Decides which IPs a Service should have, by MetalLB's rules. */
@Internal
@NullMarked
package dev.starling.ipam.rules;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
