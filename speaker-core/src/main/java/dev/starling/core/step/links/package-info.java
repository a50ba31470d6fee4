/** The links' addresses and settings, as the edges report them. Pure. */
@NullMarked
package dev.starling.core.step.links;

import org.jspecify.annotations.NullMarked;
