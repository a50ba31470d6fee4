/** Derives a node's BGP peers and routes from Kubernetes objects and the settings. Pure. */
@NullMarked
package dev.starling.kube.plan.bgp;

import org.jspecify.annotations.NullMarked;
