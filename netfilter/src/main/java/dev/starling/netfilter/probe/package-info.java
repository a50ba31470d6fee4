/** Asks whether a neighbour's kernel is alive. */
@Internal
@NullMarked
package dev.starling.netfilter.probe;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
