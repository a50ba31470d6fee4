/** MetalLB's BGP objects and password Secrets as the API server has them, unvalidated. Pure. */
@NullMarked
package dev.starling.kube.model.bgp;

import org.jspecify.annotations.NullMarked;
