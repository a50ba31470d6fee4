package dev.starling.kube.deadnode.marks.rules;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of the marks, which set a dead node's Pods to not ready. {@link Marker} makes it, and
 * the metrics and {@code MarkProblems} read it. It is how an operator learns that Pods are marked,
 * or that a missing right or a firewall would prevent that.
 *
 * @param writes attempts since the start, by result
 * @param skips departures in which a guard has held, by guard
 * @param takenBack marks that were ready again
 * @param marks the marks that this speaker follows, by node
 * @param returned those nodes of {@code marks} whose speaker is back
 * @param denied namespaces that opt in and lack the right; known on the leader only
 * @param unprobed members that answer none of the leader's probes; known on the leader only
 * @param paused members that get no marks for a while; known on the leader only
 * @param refusal why the API server has refused a mark in the last ten minutes, or empty
 */
public record MarkerStatus(
    Map<WriteResult, Long> writes,
    Map<Guard, Long> skips,
    long takenBack,
    Map<String, Integer> marks,
    Set<String> returned,
    List<String> denied,
    List<String> unprobed,
    List<String> paused,
    String refusal) {}
