/**
 * The state that FRR should have. Every constructor validates its values, and throws an {@link
 * IllegalArgumentException} whose message an operator can act on. Pure.
 */
@Internal
@NullMarked
package dev.starling.frr.model;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
