package dev.starling.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.AdvertisedPool;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What is in force, and what the speakers store for one another.
 *
 * @param kept by the UID of the Service
 */
public record Accepted(Configuration configuration, Map<String, Kept> kept) {
  static final Accepted NONE = new Accepted(Configuration.NONE, Map.of());

  /** IPs that {@code pool} still announces, although the configuration would not. */
  public record Kept(List<ServiceIp> ips, AdvertisedPool pool) {}

  public Accepted {
    kept = Collections.unmodifiableSortedMap(new TreeMap<>(kept));
  }
}
