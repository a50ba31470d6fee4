/**
 * Decides which Pods of a dead node are marked as not ready (design-kubernetes.md). Pure.
 *
 * <p>Avoidance is cheap, so it begins on a guess and ends on proof. A reset cannot be undone, and a
 * restarting switch looks like a dead node, so connections inside the cluster are left to TCP. A
 * refusal of direct connections ends when a Pod accepts a probe, or when the host answers if
 * policies stop all probes. A mark needs a missed probe 0.8 s after the failover, so that a pause
 * of the switch causes none.
 */
@NullMarked
package dev.starling.kube.deadnode.rules;

import org.jspecify.annotations.NullMarked;
