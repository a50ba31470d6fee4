package dev.starling.kube.deadnode.marks.rules;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Set;

/**
 * What {@link Marker} asks its driver, {@code DeadNodes}, to do on the way to marking a dead node's
 * Pods as not ready. The marker does no I/O itself, so a simulation can drive the same rules.
 *
 * <p>An action with a result must get exactly one, also after a failure. The marker starts no
 * second probe, question or list while it waits for the first, so a lost result would stall it.
 */
public sealed interface Action {
  /**
   * Probes a host. The marker's probe has three requests in 0.3 s, and ends with {@link
   * MarkerInput.Probed}.
   */
  record ProbeHost(String node, List<ServiceIp> addresses, long sentNanos) implements Action {}

  /** Asks the other probers about a host. The result is {@link MarkerInput.Testified}. */
  record Ask(String node, Set<String> probers, long sentNanos) implements Action {}

  /**
   * Lists EndpointSlices. The result is {@link MarkerInput.Listed} or {@link
   * MarkerInput.ListFailed}.
   *
   * @param nodes the nodes whose Pods are wanted
   * @param attempt above 0, the list opens the new connection that the next marks use
   */
  record ListSlices(Set<String> namespaces, Set<String> nodes, int attempt, long sentNanos)
      implements Action {
    boolean covers(String namespace) {
      return namespaces.contains(namespace) || namespaces.contains(Scope.EVERYWHERE);
    }
  }

  /** Sets a Pod's condition Ready to False. The result is {@link MarkerInput.Written}. */
  record Mark(String node, PodRef pod) implements Action {}

  /** Asks where this account may mark Pods. The result is {@link MarkerInput.Reviewed}. */
  record Review(Set<String> namespaces) implements Action {}

  /** Sends a node's marks to the other members. */
  record Share(NodeMarks marks) implements Action {}

  /** Creates a Kubernetes Event on a Pod. */
  record PodEvent(PodRef pod, boolean warning, String reason, String message) implements Action {}

  /**
   * Logs an event.
   *
   * @param reason a guard's word, or empty
   */
  record Log(String event, boolean warning, String node, String reason, String text)
      implements Action {}
}
