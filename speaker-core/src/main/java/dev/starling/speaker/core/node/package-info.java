/**
 * What this speaker knows of each node, in or outside its view. ARCHITECTURE.md draws the states.
 * Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.node;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
