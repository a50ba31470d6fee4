/**
 * What this speaker knows of each node, in or outside its view. ARCHITECTURE.md draws the states.
 * Pure.
 */
@NullMarked
package dev.starling.core.cluster.nodes;

import org.jspecify.annotations.NullMarked;
