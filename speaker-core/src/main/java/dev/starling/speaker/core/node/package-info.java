/**
 * What this speaker knows of each node, in or outside its view. ARCHITECTURE.md draws the states.
 * Pure.
 */
@NullMarked
package dev.starling.speaker.core.node;

import org.jspecify.annotations.NullMarked;
