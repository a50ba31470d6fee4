/** Asks whether a neighbour's kernel is alive. */
@NullMarked
package dev.starling.netfilter.probe;

import org.jspecify.annotations.NullMarked;
