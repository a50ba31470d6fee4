/**
 * What the commands say about the setting {@code kubernetes.deadNodes}, which marks the Pods of a
 * dead node as not ready.
 */
@NullMarked
package dev.starling.cli.feature.marks;

import org.jspecify.annotations.NullMarked;
