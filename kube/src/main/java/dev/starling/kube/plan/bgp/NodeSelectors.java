package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.kube.model.SelectorList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Converts the node selectors of the settings, such as those of a peer or a pool, into Kubernetes
 * label selectors. An empty list selects every node.
 *
 * <p>Suppose that the settings limit a router to the nodes of one rack. The planner matches nodes
 * only by label selectors, as in a BGPPeer. Without this conversion every node would open a session
 * with that router.
 */
final class NodeSelectors {
  private NodeSelectors() {}

  static SelectorList of(List<ClusterSettings.LabelTerm> terms) {
    var selector =
        new LabelSelector(
            Collections.emptySortedMap(), terms.stream().map(NodeSelectors::requirement).toList());
    return terms.isEmpty() ? RouteRule.ALL : new SelectorList(false, List.of(selector));
  }

  /** Returns the same selector as the field {@code nodeSelectors} of an object has it. */
  static List<Object> specOf(List<ClusterSettings.LabelTerm> terms) {
    var expressions =
        terms.stream()
            .map(NodeSelectors::requirement)
            .map(it -> Map.of("key", it.key(), "operator", it.operator(), "values", it.values()))
            .toList();
    return terms.isEmpty() ? List.of() : List.of(Map.of("matchExpressions", expressions));
  }

  private static LabelSelector.Requirement requirement(ClusterSettings.LabelTerm term) {
    String value = term.value();
    return value == null
        ? new LabelSelector.Requirement(
            term.key(), term.negated() ? "DoesNotExist" : "Exists", List.of())
        : new LabelSelector.Requirement(
            term.key(), term.negated() ? "NotIn" : "In", List.of(value));
  }
}
