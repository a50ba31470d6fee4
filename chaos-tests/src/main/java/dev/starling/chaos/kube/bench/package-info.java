/** {@code bin/bench --assign}: address assignment by Starling and by MetalLB. */
@Internal
@NullMarked
package dev.starling.chaos.kube.bench;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
