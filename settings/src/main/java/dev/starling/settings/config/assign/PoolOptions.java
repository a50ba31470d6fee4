package dev.starling.settings.config.assign;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields that a pool of the settings shares with an IPAddressPool, apart from its addresses.
 *
 * @param serviceAllocation null if the pool has none
 */
public record PoolOptions(
    boolean autoAssign, boolean avoidBuggyIps, @Nullable ServiceAllocation serviceAllocation) {
  public static final PoolOptions DEFAULT =
      new PoolOptions(
          /* autoAssign= */ true, /* avoidBuggyIps= */ false, /* serviceAllocation= */ null);

  /** The Services that may use a pool. No selector has a {@link LabelSelector#fault}. */
  public record ServiceAllocation(
      int priority,
      Set<String> namespaces,
      List<LabelSelector> namespaceSelectors,
      List<LabelSelector> serviceSelectors) {
    /** Copies the collections. */
    public ServiceAllocation {
      namespaces = Set.copyOf(namespaces);
      namespaceSelectors = List.copyOf(namespaceSelectors);
      serviceSelectors = List.copyOf(serviceSelectors);
    }
  }
}
