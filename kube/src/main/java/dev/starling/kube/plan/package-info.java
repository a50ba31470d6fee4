/**
 * Turns what a Kubernetes cluster wants announced into the core's plan. {@link
 * dev.starling.kube.plan.Planner} gives each IP its candidates, and the other planners add
 * placement, demotions, rules for connections, ping and service probes. An optional feature adds
 * its part as a {@link dev.starling.kube.plan.PlanFeature}. Pure.
 *
 * <p>ClusterDemotionSimTest and PlannedWorkIT cover cordons and Pods.
 */
@NullMarked
package dev.starling.kube.plan;

import org.jspecify.annotations.NullMarked;
