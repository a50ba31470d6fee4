/** Derives a node's BGP peers and routes from Kubernetes objects and the settings. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.plan.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
