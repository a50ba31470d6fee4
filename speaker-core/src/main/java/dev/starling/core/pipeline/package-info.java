/** The order of the parts in a step, and the decisions that need several of them. Pure. */
@NullMarked
package dev.starling.core.pipeline;

import org.jspecify.annotations.NullMarked;
