package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.model.ObjectName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An EndpointSlice of one Service and one address family, reduced to what the marking of a dead
 * node's Pods needs. The speakers do not watch those Pods, so the slices are their only source:
 * {@link PodSelection} finds the Pods in them and whether each Service has others, and {@link
 * MarkedNode} sees whether a marked Pod is ready again.
 *
 * @param family the slice's {@code addressType}
 */
public record Slice(ObjectName service, String family, List<Endpoint> endpoints, Choice choice) {
  /** What the Service wants as a backend. It is known only in a list of all namespaces. */
  public enum Choice {
    /** The Service asks for nothing, or is not known. */
    NONE,
    /** Its Pods are marked. */
    MARK,
    /** It opts out, so its Pods get no mark for any Service. */
    SPARE
  }

  public Slice(ObjectName service, String family, List<Endpoint> endpoints) {
    this(service, family, endpoints, Choice.NONE);
  }

  public Slice with(Choice other) {
    return new Slice(service, family, endpoints, other);
  }

  /**
   * An endpoint that is not terminating.
   *
   * @param node empty if the slice names none
   * @param pod null if the endpoint cannot be marked, or is on a node that was not asked for
   * @param ready the Pod's readiness, regardless of {@code publishNotReadyAddresses}
   */
  public record Endpoint(String node, @Nullable PodRef pod, boolean ready) {}

  public Slice {
    endpoints = List.copyOf(endpoints);
  }
}
