/** {@code bin/bench --assign}: address assignment by Starling and by MetalLB. */
@NullMarked
package dev.starling.chaos.kube.bench;

import org.jspecify.annotations.NullMarked;
