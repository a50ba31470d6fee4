/**
 * The daemon's part of the setting {@code kubernetes.deadNodes}, which marks the Pods of a dead
 * node as not ready.
 */
@NullMarked
package dev.starling.speaker.feature.marks;

import org.jspecify.annotations.NullMarked;
