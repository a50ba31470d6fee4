/**
 * Decides which Pods this node's flows avoid, so that requests do not go to a dead node's Pods in
 * the 50 s before Kubernetes notices the death. To avoid a Pod, the node makes kube-proxy pick
 * again, which is called a <i>redraw</i>. The daemon's {@code DeadPods} drives these rules. Pure.
 *
 * <p>{@link dev.starling.kube.deadnode.avoid.Avoidance} is the entry. {@code SilentHosts} finds the
 * hosts that do not answer, {@code NodePods} tracks which of a node's Pods are in doubt, and {@code
 * AvoidedPods} selects those that their Services can do without.
 *
 * <p>Avoidance is cheap, so it begins on a guess and ends on proof. A reset cannot be undone, and a
 * restarting switch looks like a dead node, so connections inside the cluster are left to TCP. A
 * refusal of direct connections ends when a Pod accepts a probe, or when the host answers if
 * policies stop all probes.
 */
@NullMarked
package dev.starling.kube.deadnode.avoid;

import org.jspecify.annotations.NullMarked;
