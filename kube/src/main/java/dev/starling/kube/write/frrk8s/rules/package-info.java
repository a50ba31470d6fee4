/**
 * Decides what a node's {@code FRRConfiguration} should be, and what frr-k8s's objects say of it.
 * {@link dev.starling.kube.write.frrk8s.rules.FrrK8sReconciler} is the entry: it takes the desired
 * routes and the observed objects, and returns at most one write and the state of the routes. Pure.
 */
@NullMarked
package dev.starling.kube.write.frrk8s.rules;

import org.jspecify.annotations.NullMarked;
