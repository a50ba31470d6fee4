package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.model.ObjectName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An EndpointSlice of one Service and one address family.
 *
 * @param family the slice's {@code addressType}
 */
public record Slice(ObjectName service, String family, List<Endpoint> endpoints, Choice choice) {
  /** What the Service wants as a backend. It is known only in a list of all namespaces. */
  public enum Choice {
    NONE,
    MARK,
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
