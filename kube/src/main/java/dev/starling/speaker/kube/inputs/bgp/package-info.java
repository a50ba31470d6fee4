/** The format of the cache file for BGP. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.inputs.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
