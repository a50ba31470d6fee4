/**
 * A real router in a namespace, and a client behind it. It knows nothing of Starling, so the labs
 * for hosts and for Kubernetes share it.
 */
@NullMarked
package dev.starling.chaos.bgp.router;

import org.jspecify.annotations.NullMarked;
