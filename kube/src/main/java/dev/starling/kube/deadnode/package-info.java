/**
 * Kubernetes needs about 50 s to notice a dead node, and until then Services send requests to its
 * Pods. Two independent mechanisms shorten that. In {@code avoid}, each node steers its own flows
 * away from those Pods. In {@code marks}, an optional feature, one speaker tells Kubernetes that
 * the Pods are not ready.
 *
 * <p>Both must first know whether a host is dead, so they share {@code hosts} and this package's
 * {@link dev.starling.kube.deadnode.DeadNodeProber}.
 */
@NullMarked
package dev.starling.kube.deadnode;

import org.jspecify.annotations.NullMarked;
