package dev.starling.kube.pod.termination;

import dev.starling.kube.client.json.JsonTree;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the SIGTERM of a speaker's Pod means. The kubelet sends the same signal for a rollout, an
 * eviction, an uninstall and a shutdown of the node, so {@link #of} reads the cause from the Pod,
 * its Node and its DaemonSet.
 *
 * <p>In a <i>restart</i>, n1 keeps its IPs, and its peers answer in its name until its next speaker
 * runs. In a <i>stop</i>, n1 first hands its IPs over. If each signal were a stop, a rollout would
 * move every IP away and back. If each were a restart, clients would still be sent to a node that
 * is shutting down. Any doubt makes it a stop, which is always safe. {@code TerminationQueryTest}
 * shows each cause.
 *
 * @param restart whether another speaker will start on this node
 * @param uninstalled whether the DaemonSet is known to be gone or being deleted
 * @param reason a clause for the log
 */
public record Termination(boolean restart, boolean uninstalled, String reason) {
  /** Returns a stop. */
  public static Termination stop(String reason) {
    return new Termination(/* restart= */ false, /* uninstalled= */ false, reason);
  }

  /**
   * Decides from the API server's objects. An object that does not exist has no fields.
   *
   * @param daemonSet null if it is not known
   * @return empty if the objects show no cause for the signal, or the DaemonSet is needed
   */
  static Optional<Termination> of(
      String podUid, JsonTree pod, JsonTree node, @Nullable JsonTree daemonSet) {
    if (daemonSet != null && (uid(daemonSet).isEmpty() || isDeleted(daemonSet))) {
      return Optional.of(
          new Termination(
              /* restart= */ false, /* uninstalled= */ true, "the DaemonSet is deleted"));
    }
    Optional<Termination> stop = causeOfStop(podUid, pod, node).map(Termination::stop);
    return stop.isPresent() || !isDeleted(pod) ? stop : ofDeletion(pod, node, daemonSet);
  }

  private static Optional<String> causeOfStop(String podUid, JsonTree pod, JsonTree node) {
    if (!uid(pod).equals(podUid)) {
      return Optional.of("the Pod is gone");
    }
    if (uid(node).isEmpty() || isDeleted(node)) {
      return Optional.of("the Node is deleted");
    }
    // A kubelet reports the node as not ready before a graceful shutdown ends any Pod.
    if (condition(node, "Ready").isEmpty()) {
      return Optional.of("the node is not ready, or is shutting down");
    }
    return condition(pod, "DisruptionTarget")
        .map(disruption -> "the Pod is evicted (" + disruption.text("reason") + ")");
  }

  private static Optional<Termination> ofDeletion(
      JsonTree pod, JsonTree node, @Nullable JsonTree daemonSet) {
    Optional<JsonTree> owner = daemonSetOf(pod);
    if (owner.isEmpty()) {
      return Optional.of(stop("no DaemonSet owns the Pod"));
    }
    if (daemonSet == null) {
      return Optional.empty();
    }
    if (!uid(daemonSet).equals(owner.get().text("uid"))) {
      return Optional.of(stop("the DaemonSet is deleted, and another has its name"));
    }
    JsonTree template = daemonSet.at("spec", "template", "spec");
    return Optional.of(
        Scheduling.obstacle(template, node)
            .map(Termination::stop)
            .orElseGet(
                () ->
                    new Termination(
                        /* restart= */ true,
                        /* uninstalled= */ false,
                        "the DaemonSet replaces the Pod")));
  }

  /** Returns the Pod's reference to its DaemonSet. */
  static Optional<JsonTree> daemonSetOf(JsonTree pod) {
    return pod.objects("metadata", "ownerReferences").stream()
        .filter(owner -> owner.text("kind").equals("DaemonSet"))
        .findFirst();
  }

  static boolean isDeleted(JsonTree object) {
    return !object.text("metadata", "deletionTimestamp").isEmpty();
  }

  private static String uid(JsonTree object) {
    return object.text("metadata", "uid");
  }

  /** Returns a condition if it is true. */
  private static Optional<JsonTree> condition(JsonTree object, String type) {
    return object.objects("status", "conditions").stream()
        .filter(each -> each.text("type").equals(type) && each.text("status").equals("True"))
        .findFirst();
  }
}
