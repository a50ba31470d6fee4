/**
 * The optional feature {@code balance} on Kubernetes: which Services are balanced, and what share
 * of the new flows each node gets. Pure.
 */
@NullMarked
package dev.starling.kube.plan.balance;

import org.jspecify.annotations.NullMarked;
