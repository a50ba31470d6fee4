/** Assigns IPs to Services. {@link dev.starling.ipam.Allocator} is the entry point. */
@NullMarked
package dev.starling.ipam;

import org.jspecify.annotations.NullMarked;
