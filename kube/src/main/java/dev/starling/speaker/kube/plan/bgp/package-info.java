/** Derives a node's BGP peers and routes from Kubernetes objects and the settings. Pure. */
@NullMarked
package dev.starling.speaker.kube.plan.bgp;

import org.jspecify.annotations.NullMarked;
