package dev.starling.kube.pod.termination;

import dev.starling.kube.client.json.JsonTree;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a DaemonSet would start a Pod on a node, by the rules of Kubernetes' DaemonSet
 * controller: node name, node selector, required affinity and taints.
 *
 * <p>The controller deletes a speaker's Pod in a rollout, but also when the node no longer matches.
 * Suppose that an operator removes the label by which the DaemonSet selects n1. Without these rules
 * {@link Termination} would take the deletion for a restart, and n2 and n3 would keep n1's IPs
 * waiting for a speaker that never comes. With them, n1 hands its IPs over. {@code
 * TerminationQueryTest.theTemplateMustSelectTheNode} and the two tests after it show the rules. The
 * importers use them too, to find the nodes of another load balancer's DaemonSet.
 */
public final class Scheduling {
  /** The controller adds a toleration of each to a Pod in the host's network. */
  private static final Set<String> ALWAYS_TOLERATED =
      Set.of(
          "node.kubernetes.io/not-ready:NoExecute",
          "node.kubernetes.io/unreachable:NoExecute",
          "node.kubernetes.io/disk-pressure:NoSchedule",
          "node.kubernetes.io/memory-pressure:NoSchedule",
          "node.kubernetes.io/pid-pressure:NoSchedule",
          "node.kubernetes.io/unschedulable:NoSchedule",
          "node.kubernetes.io/network-unavailable:NoSchedule");

  private Scheduling() {}

  /** Returns why the node gets no new Pod with this {@code spec}. */
  public static Optional<String> obstacle(JsonTree spec, JsonTree node) {
    JsonTree metadata = node.at("metadata");
    JsonTree selector = spec.at("nodeSelector");
    String pinned = spec.text("nodeName");
    boolean selected =
        (pinned.isEmpty() || pinned.equals(metadata.text("name")))
            && selector.fields().keySet().stream()
                .allMatch(key -> selector.text(key).equals(label(metadata, key)));
    if (!selected || !matchesAffinity(spec, metadata)) {
      return Optional.of("the DaemonSet does not select the node");
    }
    return node.objects("spec", "taints").stream()
        .filter(taint -> !isTolerated(taint, spec.objects("tolerations")))
        .findFirst()
        .map(taint -> "the DaemonSet does not tolerate the taint " + taint.text("key"));
  }

  private static boolean matchesAffinity(JsonTree spec, JsonTree metadata) {
    JsonTree required =
        spec.at("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
    return required.fields().isEmpty()
        || required.objects("nodeSelectorTerms").stream().anyMatch(t -> matchesTerm(t, metadata));
  }

  private static boolean matchesTerm(JsonTree term, JsonTree metadata) {
    List<JsonTree> onLabels = term.objects("matchExpressions");
    // The API allows only the field metadata.name.
    List<JsonTree> onName = term.objects("matchFields");
    return !(onLabels.isEmpty() && onName.isEmpty())
        && onLabels.stream().allMatch(each -> holds(each, label(metadata, each.text("key"))))
        && onName.stream().allMatch(each -> holds(each, metadata.text("name")));
  }

  private static boolean holds(JsonTree requirement, @Nullable String value) {
    List<String> values = requirement.texts("values");
    return switch (requirement.text("operator")) {
      case "In" -> value != null && values.contains(value);
      case "NotIn" -> value == null || !values.contains(value);
      case "Exists" -> value != null;
      case "DoesNotExist" -> value == null;
      case "Gt" -> compare(value, values) > 0;
      case "Lt" -> compare(value, values) < 0;
      default -> false;
    };
  }

  /** Returns 0 unless both sides are one integer. */
  private static int compare(@Nullable String value, List<String> values) {
    String integer = "[-+]?[0-9]{1,19}";
    return value != null
            && values.size() == 1
            && value.matches(integer)
            && values.getFirst().matches(integer)
        ? new BigInteger(value).compareTo(new BigInteger(values.getFirst()))
        : 0;
  }

  private static boolean isTolerated(JsonTree taint, List<JsonTree> tolerations) {
    String effect = taint.text("effect");
    return effect.equals("PreferNoSchedule")
        || ALWAYS_TOLERATED.contains(taint.text("key") + ":" + effect)
        || tolerations.stream().anyMatch(toleration -> tolerates(toleration, taint));
  }

  private static boolean tolerates(JsonTree toleration, JsonTree taint) {
    String key = toleration.text("key");
    String effect = toleration.text("effect");
    return (key.isEmpty() || key.equals(taint.text("key")))
        && (effect.isEmpty() || effect.equals(taint.text("effect")))
        && switch (toleration.text("operator")) {
          case "Exists" -> true;
          case "", "Equal" -> toleration.text("value").equals(taint.text("value"));
          default -> false;
        };
  }

  private static @Nullable String label(JsonTree metadata, String key) {
    JsonTree labels = metadata.at("labels");
    return labels.at(key).exists() ? labels.text(key) : null;
  }
}
