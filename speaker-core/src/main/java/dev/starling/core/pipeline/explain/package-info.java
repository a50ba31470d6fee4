/** A copy of the election for other threads, and what it would give without some nodes. */
@NullMarked
package dev.starling.core.pipeline.explain;

import org.jspecify.annotations.NullMarked;
