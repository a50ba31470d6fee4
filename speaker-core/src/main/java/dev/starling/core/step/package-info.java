/** What all parts of the core share in a step: their interface, the facts and the effects. Pure. */
@NullMarked
package dev.starling.core.step;

import org.jspecify.annotations.NullMarked;
