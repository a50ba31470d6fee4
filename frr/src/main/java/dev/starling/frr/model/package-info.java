/**
 * The state that FRR should have. Every constructor validates its values, and throws an {@link
 * IllegalArgumentException} whose message an operator can act on. Pure.
 */
@NullMarked
package dev.starling.frr.model;

import org.jspecify.annotations.NullMarked;
