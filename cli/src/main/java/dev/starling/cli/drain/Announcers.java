package dev.starling.cli.drain;

import dev.starling.core.step.FeatureValues;
import java.util.List;

/**
 * Which nodes announce an IP.
 *
 * @param owner empty if the IP has none
 * @param routedBy the first few of the nodes that announce a route
 * @param problem whether no node announces the IP
 * @param awaitsFailback whether the node of the request would own it but for its failback time
 * @param features the part of that node in the IP, as each {@link FeatureDrain} has noted it
 */
public record Announcers(
    String ip,
    String service,
    String owner,
    List<String> routedBy,
    boolean problem,
    boolean awaitsFailback,
    boolean awaitsProbes,
    FeatureValues features) {
  /** Returns the owner, or else the nodes with a route. */
  List<String> nodes() {
    return owner.isEmpty() ? routedBy : List.of(owner);
  }
}
