/** Decides which IPs a Service should have, by MetalLB's rules. */
@NullMarked
package dev.starling.ipam.rules;

import org.jspecify.annotations.NullMarked;
