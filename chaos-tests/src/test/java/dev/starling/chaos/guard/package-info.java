/** The guard with real FRR daemons. */
@NullMarked
package dev.starling.chaos.guard;

import org.jspecify.annotations.NullMarked;
