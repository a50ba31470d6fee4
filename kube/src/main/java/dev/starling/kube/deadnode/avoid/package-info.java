/**
 * Decides which Pods this node's flows avoid (design-kubernetes.md). The daemon's {@code DeadPods}
 * drives these rules. Pure.
 *
 * <p>Avoidance is cheap, so it begins on a guess and ends on proof. A reset cannot be undone, and a
 * restarting switch looks like a dead node, so connections inside the cluster are left to TCP. A
 * refusal of direct connections ends when a Pod accepts a probe, or when the host answers if
 * policies stop all probes.
 */
@NullMarked
package dev.starling.kube.deadnode.avoid;

import org.jspecify.annotations.NullMarked;
