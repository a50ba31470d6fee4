/** MetalLB's BGP objects and password Secrets as the API server has them, unvalidated. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.model.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
