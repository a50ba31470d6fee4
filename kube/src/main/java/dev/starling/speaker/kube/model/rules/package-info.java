/** The steps by which the resolver applies MetalLB's rules to a snapshot. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.model.rules;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
