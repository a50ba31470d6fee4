package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers whether this node may get the traffic of an IP, from its health checks, its service
 * probes and its state in Kubernetes.
 *
 * <p>A node gets traffic in three ways: as an owner, by a share of a balanced IP, and by a BGP
 * route. All three follow this one answer. Otherwise a cordoned n1 could hand its IP over, and
 * still attract the clients by its route. RouteRankSimTest and SharedBalanceSimTest show that.
 * {@link Standings} has the same answer for each peer.
 */
public final class LocalRank {
  private final LocalHealth health;
  private PlacementRules rules = PlacementRules.NONE;
  private Map<ServiceIp, Unfitness> probed = Map.of();
  private Map<ServiceIp, Unfitness> verdicts = Map.of();
  private Set<ServiceIp> ignored = Set.of();
  private Set<ServiceIp> spared = Set.of();
  private boolean hasCordon;
  private boolean cordonApplies;
  private long recoveries;
  private long revision;

  LocalRank(LocalHealth health) {
    this.health = health;
  }

  public LocalHealth health() {
    return health;
  }

  void plan(PlacementRules next) {
    recoveries += rules.networkUnavailable() && !next.networkUnavailable() ? 1 : 0;
    revision += rules.networkUnavailable() == next.networkUnavailable() ? 0 : 1;
    rules = next;
    hasCordon = next.demotions().containsValue(ClusterDemotion.CORDONED);
  }

  /**
   * Applies a cordon once a move keeps the connections. It then stays in force, because a move back
   * would break them too.
   *
   * @param candidate false while a starting speaker may still change its mind
   */
  public void followCordon(BooleanSupplier movesAreFree, boolean candidate) {
    boolean next =
        hasCordon
            && (!rules.cordonIfFree()
                || (cordonApplies && candidate)
                || movesAreFree.getAsBoolean());
    recoveries += cordonApplies && !next ? 1 : 0;
    revision += next == cordonApplies ? 0 : 1;
    cordonApplies = next;
  }

  /** Sets the IPs whose service probes have failed, or must pass first. */
  public void probed(Map<ServiceIp, Unfitness> latest) {
    verdicts = latest;
    if (ignored.isEmpty()) {
      rankBy(latest);
    } else {
      Map<ServiceIp, Unfitness> counted = new HashMap<>(latest);
      counted.keySet().removeAll(ignored);
      rankBy(counted);
    }
  }

  /** Sets the IPs whose service probes do not count. */
  void ignoreProbes(Set<ServiceIp> ips) {
    ignored = ips;
    probed(verdicts);
  }

  private void rankBy(Map<ServiceIp, Unfitness> next) {
    if (!next.equals(probed)) {
      recoveries +=
          probed.entrySet().stream()
                  .anyMatch(
                      it ->
                          it.getValue() == Unfitness.PROBE_FAILED && !next.containsKey(it.getKey()))
              ? 1
              : 0;
      probed = next;
      revision++;
    }
  }

  /** Whether this node's network plugin reports trouble. */
  public boolean isNetworkUnavailable() {
    return rules.networkUnavailable();
  }

  /** Sets the IPs for which that report does not lower the rank. */
  public void spare(Set<ServiceIp> next) {
    revision += next.equals(spared) ? 0 : 1;
    spared = next;
  }

  @Nullable Unfitness probeOf(ServiceIp ip) {
    return probed.get(ip);
  }

  /** Whether only health checks can lower this node's rank now. */
  boolean followsChecksAlone() {
    return probed.isEmpty() && rules.demotions().isEmpty() && !rules.networkUnavailable();
  }

  public @Nullable ClusterDemotion demotion(ServiceIp ip) {
    ClusterDemotion demotion = rules.demotions().get(ip);
    if (rules.networkUnavailable() && !spared.contains(ip)) {
      ClusterDemotion hint = ClusterDemotion.NETWORK_UNAVAILABLE;
      return demotion == null ? hint : demotion.worst(hint);
    }
    return demotion == ClusterDemotion.CORDONED && !cordonApplies ? null : demotion;
  }

  /** Returns why this node ranks after fit ones, or null. */
  public @Nullable Unfitness unfitness(String service, ServiceIp ip) {
    return Unfitness.of(probed.get(ip), demotion(ip), health.of(service));
  }

  /** Returns 0 for a fit node, and up to {@link ServiceHealth#FULL_WEIGHT} for a worse one. */
  public int severity(String service, ServiceIp ip) {
    if (probed.containsKey(ip)) {
      return ServiceHealth.FULL_WEIGHT;
    }
    ClusterDemotion demotion = demotion(ip);
    return demotion == null ? health.weight(service) : demotion.severity();
  }

  /** Counts the ends of cordons, hints and failed probes. Each restarts the failback time. */
  long recoveries() {
    return recoveries;
  }

  /** Returns a counter that grows whenever an answer may have changed. */
  public long revision() {
    return revision + health.revision();
  }
}
