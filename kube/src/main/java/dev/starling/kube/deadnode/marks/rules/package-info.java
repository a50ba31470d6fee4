/**
 * Decides which Pods of a dead node are marked as not ready (design-kubernetes.md). Pure.
 *
 * <p>A mark needs a missed probe 0.8 s after the failover, so that a pause of the switch causes
 * none.
 */
@NullMarked
package dev.starling.kube.deadnode.marks.rules;

import org.jspecify.annotations.NullMarked;
