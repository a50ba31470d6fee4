/**
 * The links' addresses and settings, as the edges report them, and what the core concludes about
 * them. Pure.
 */
@NullMarked
package dev.starling.core.step.links;

import org.jspecify.annotations.NullMarked;
