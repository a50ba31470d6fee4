package dev.starling.kube.assign.json;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pool as the user wrote it, in an IPAddressPool or in the settings.
 *
 * @param uid empty for a pool of the settings
 * @param allocation {@code serviceAllocation}; null without it
 * @param malformed the name of a field that has the wrong type; empty if none has
 */
public record PoolSpec(
    String name,
    String uid,
    List<String> addresses,
    boolean autoAssign,
    boolean avoidBuggyIps,
    @Nullable Allocation allocation,
    String malformed) {

  public PoolSpec withAddresses(List<String> others) {
    return new PoolSpec(name, uid, others, autoAssign, avoidBuggyIps, allocation, malformed);
  }

  /** The fields of {@code serviceAllocation}. */
  public record Allocation(
      int priority,
      List<String> namespaces,
      List<LabelSelector> namespaceSelectors,
      List<LabelSelector> serviceSelectors) {}
}
