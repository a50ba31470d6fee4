/**
 * Joins the stages. {@link dev.starling.kube.pipeline.ClusterConnection} starts the watches and the
 * writers, and {@link dev.starling.kube.pipeline.ClusterPlanner} takes each snapshot through
 * acceptance and planning to the core. No other package of the module uses this one.
 */
@NullMarked
package dev.starling.kube.pipeline;

import org.jspecify.annotations.NullMarked;
