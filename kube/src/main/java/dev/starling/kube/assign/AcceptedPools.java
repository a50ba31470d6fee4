package dev.starling.kube.assign;

import dev.starling.kube.assign.json.PoolSpec;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The outcome of the speaker's review of the IPAddressPools.
 *
 * @param written the pools that it reviewed
 * @param inForce the same pools without the refused changes
 * @param refused a pool whose change is refused; empty for none
 */
public record AcceptedPools(Set<PoolSpec> written, List<PoolSpec> inForce, String refused) {
  /** Whether the review was of exactly these pools. */
  boolean covers(Collection<PoolSpec> pools) {
    return pools.size() == written.size() && written.containsAll(pools);
  }
}
