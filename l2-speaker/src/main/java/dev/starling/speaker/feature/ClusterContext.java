package dev.starling.speaker.feature;

import dev.starling.kube.deadnode.DeadNodeProber;
import dev.starling.membership.Membership;
import dev.starling.speaker.loop.Loop;
import dev.starling.speaker.source.PlanSource;

/**
 * What a running speaker on Kubernetes offers to the edges of its features.
 *
 * @param prober tests whether another node's host answers
 */
public record ClusterContext(
    PlanSource plans, Loop loop, Membership membership, DeadNodeProber prober) {}
