/**
 * The requests to the API server, and the claims that keep an IP from being given twice. After a
 * change of their order, run AllocatorSimTest with -Dseeds=20000.
 */
@Internal
@NullMarked
package dev.starling.ipam.claims;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
