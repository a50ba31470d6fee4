package dev.starling.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.AdvertisedPool;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What is in force: the accepted version of each object, and the IPs that stay announced without
 * their pool or advertisement. {@link Acceptance} makes it, and the speakers store it in a Lease
 * object, so that one that restarts announces the same IPs as its peers.
 *
 * @param kept by the UID of the Service
 * @param yielded the MAC address of the other machine, for each kept IP that has yielded to one
 */
public record Accepted(
    Configuration configuration, Map<String, Kept> kept, Map<ServiceIp, String> yielded) {
  static final Accepted NONE = new Accepted(Configuration.NONE, Map.of(), Map.of());

  /** IPs that {@code pool} still announces, although the configuration would not. */
  public record Kept(List<ServiceIp> ips, AdvertisedPool pool) {}

  public Accepted {
    kept = Collections.unmodifiableSortedMap(new TreeMap<>(kept));
    yielded = Collections.unmodifiableSortedMap(new TreeMap<>(yielded));
  }

  /**
   * Returns the entries of {@link #kept} whose IPs no pool has. The others lack an advertisement.
   */
  public Map<String, Kept> withoutPool() {
    var pools = new PoolsInForce(configuration);
    Map<String, Kept> found = new TreeMap<>(kept);
    found.values().removeIf(it -> pools.having(it.ips()) != null);
    return found;
  }
}
