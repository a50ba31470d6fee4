package dev.starling.kube.plan;

import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.ObjectName;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells {@code kubectl drain} from a mere {@code kubectl cordon} of this node. Both only set {@code
 * spec.unschedulable}, but a drain then evicts the Pods. {@link CordonRule} needs the difference:
 * an IP whose move breaks sessions should stay through a cordon, and yet leave before a drained
 * node is switched off. A speaker may not read other namespaces' Pods, so it follows them in the
 * EndpointSlices.
 *
 * <p>The node counts as drained once more than half of the Services that had a Pod there have no
 * ready one left. The Pods of a DaemonSet stay through a drain, so it cannot be all of them. And
 * the rollout of one application also removes a Pod, so one must not suffice where there are more.
 * {@code EvictionsTest} shows the threshold.
 */
public final class Evictions {
  private final String node;

  /** The Services that have had a Pod on the node since the cordon. */
  private final Set<ObjectName> hosted = new HashSet<>();

  private boolean seenSchedulable;
  private boolean drained;

  public Evictions(String node) {
    this.node = node;
  }

  /** Records that the node is not cordoned. */
  public void uncordoned() {
    seenSchedulable = true;
    drained = false;
    hosted.clear();
  }

  /** Takes the endpoints of all Services with Pods on the Pod network, while the cordon lasts. */
  public void cordoned(List<KubeEndpoints> slices) {
    Set<ObjectName> ready = new HashSet<>();
    for (KubeEndpoints slice : slices) {
      for (KubeEndpoints.Endpoint endpoint : slice.endpoints()) {
        // A Pod that was evicted just before this first look still serves while it terminates.
        if (node.equals(endpoint.node()) && endpoint.isServable()) {
          hosted.add(slice.service());
          if (endpoint.isReady()) {
            ready.add(slice.service());
          }
        }
      }
    }
    // A speaker that starts on a cordoned node without Pods has missed the drain, as in a reboot.
    drained |= hosted.isEmpty() ? !seenSchedulable : 2 * ready.size() < hosted.size();
  }

  /** Whether the node is being drained, or has been. That lasts until the cordon ends. */
  public boolean isDrained() {
    return drained;
  }
}
