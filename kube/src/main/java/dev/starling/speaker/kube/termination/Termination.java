package dev.starling.speaker.kube.termination;

import dev.starling.speaker.kube.writer.JsonFields;
import java.util.Optional;

/**
 * What the SIGTERM of a speaker's Pod means. Any doubt makes it a stop, which is always safe.
 *
 * @param restart whether another speaker will start on this node
 * @param reason a clause for the log
 */
public record Termination(boolean restart, String reason) {
  /** Returns a stop. */
  public static Termination stop(String reason) {
    return new Termination(false, reason);
  }

  /** Decides from the API server's objects. An object that does not exist has no fields. */
  static Termination of(String podUid, JsonFields pod, JsonFields node, JsonFields daemonSet) {
    if (!uid(pod).equals(podUid)) {
      return stop("the Pod is gone");
    }
    if (uid(node).isEmpty() || isDeleted(node)) {
      return stop("the Node is deleted");
    }
    // A kubelet reports the node as not ready before a graceful shutdown ends any Pod.
    if (condition(node, "Ready").isEmpty()) {
      return stop("the node is not ready, or shuts down");
    }
    Optional<JsonFields> disruption = condition(pod, "DisruptionTarget");
    if (disruption.isPresent()) {
      return stop("the Pod is evicted (" + disruption.get().text("reason") + ")");
    }
    // Without the kubelet's graceful shutdown, a reboot looks like a restart of the container.
    return isDeleted(pod)
        ? ofDeletion(pod, node, daemonSet)
        : stop("the Pod is not deleted, so the node may be shutting down");
  }

  private static Termination ofDeletion(JsonFields pod, JsonFields node, JsonFields daemonSet) {
    Optional<JsonFields> owner = daemonSetOf(pod);
    if (owner.isEmpty()) {
      return stop("no DaemonSet owns the Pod");
    }
    if (!uid(daemonSet).equals(owner.get().text("uid")) || isDeleted(daemonSet)) {
      return stop("the DaemonSet is deleted");
    }
    JsonFields template = daemonSet.object("spec").object("template").object("spec");
    return Scheduling.obstacle(template, node)
        .map(Termination::stop)
        .orElseGet(() -> new Termination(true, "the DaemonSet replaces the Pod"));
  }

  /** Returns the Pod's reference to its DaemonSet. */
  static Optional<JsonFields> daemonSetOf(JsonFields pod) {
    return pod.object("metadata").objects("ownerReferences").stream()
        .filter(owner -> owner.text("kind").equals("DaemonSet"))
        .findFirst();
  }

  static boolean isDeleted(JsonFields object) {
    return !object.object("metadata").text("deletionTimestamp").isEmpty();
  }

  private static String uid(JsonFields object) {
    return object.object("metadata").text("uid");
  }

  /** Returns a condition if it is true. */
  private static Optional<JsonFields> condition(JsonFields object, String type) {
    return object.object("status").objects("conditions").stream()
        .filter(each -> each.text("type").equals(type) && each.text("status").equals("True"))
        .findFirst();
  }
}
