/**
 * Turns what a Kubernetes cluster wants announced into the core's plan. Pure: uses the core, the
 * election and {@code kube.model}, and nothing of the surroundings. ClusterDemotionSimTest and
 * PlannedWorkIT cover cordons and Pods, and BalanceRulesTest the weights.
 */
@NullMarked
package dev.starling.kube.plan;

import org.jspecify.annotations.NullMarked;
