/** Assigns IPs to Services. {@link dev.starling.ipam.Allocator} is the entry point. */
@Internal
@NullMarked
package dev.starling.ipam;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
