/**
 * A real router in a namespace, and a client behind it. It knows nothing of Starling, so the labs
 * for hosts and for Kubernetes share it.
 */
@Internal
@NullMarked
package dev.starling.chaos.bgp.router;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
