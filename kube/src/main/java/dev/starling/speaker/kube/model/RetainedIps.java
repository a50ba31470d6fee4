package dev.starling.speaker.kube.model;

import dev.starling.election.ServiceIp;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the IPs of a Service in its pool after the pool has lost them, until the allocator
 * renumbers the Service. A status alone proves nothing: this speaker must have seen the IPs in that
 * pool, or their claims must name the Service. For one thread.
 */
public final class RetainedIps {
  /** A Service's owner can delay its renumbering, but must not keep an address for good. */
  public static final Duration LIMIT = Duration.ofHours(1);

  /** Names the pool for the resolver. No object of the API can have a key with a space. */
  private static final String MARK = "retained by pool";

  /** An entry of a claim. */
  public record Holding(String uid, ServiceIp ip) {}

  /** A pool of the settings and an IPAddressPool are different pools, even with one name. */
  public record Origin(String pool, boolean inSettings) {}

  /**
   * The outcome for one snapshot.
   *
   * @param snapshot with the retained Services marked
   * @param unproven what a claim could prove
   * @param expiring whether the result will change with time alone
   */
  public record Result(Snapshot snapshot, Set<Holding> unproven, boolean expiring) {}

  private record Known(List<ServiceIp> ips, Origin origin, @Nullable Long outsideSinceNanos) {}

  private final Function<KubeService, Origin> recorded;
  private Map<String, Known> byUid = Map.of();

  /** {@code recorded} returns the pool that the allocator has written into the annotations. */
  public RetainedIps(Function<KubeService, Origin> recorded) {
    this.recorded = recorded;
  }

  /** Returns the pool that retains the IPs of a Service in a marked snapshot, or null. */
  public static @Nullable String poolOf(KubeService service) {
    return service.annotations().get(MARK);
  }

  /** Marks the Services that stay announced although no pool has their IPs. */
  public Result apply(Snapshot snapshot, List<OwnPool> own, Set<Holding> claims, long nowNanos) {
    Pools pools = pools(snapshot, own);
    boolean inSettings = snapshot.metalLb() == null;
    Map<String, Known> next = new HashMap<>();
    Map<ObjectName, KubeService> marked = new HashMap<>();
    Set<Holding> unproven = new HashSet<>();
    for (KubeService service : snapshot.services().values()) {
      List<ServiceIp> ips =
          service.ingress().stream().map(ServiceIp::parse).filter(Objects::nonNull).toList();
      if (ips.isEmpty() || ips.size() > Limits.IPS_OF_SERVICE) {
        continue;
      }
      Pools.Pool having = pools.having(ips);
      if (having != null) {
        next.put(service.uid(), new Known(ips, new Origin(having.name(), inSettings), null));
        continue;
      }
      Origin origin = recorded.apply(service);
      // The allocator does not renumber the Services of a deleted pool.
      boolean exists = origin.inSettings == inSettings && pools.named(origin.pool) != null;
      Known known = byUid.get(service.uid());
      if (known == null || !known.ips.equals(ips)) {
        List<Holding> needed = ips.stream().map(ip -> new Holding(service.uid(), ip)).toList();
        if (!exists || !claims.containsAll(needed)) {
          unproven.addAll(exists ? needed : List.of());
          continue;
        }
        known = new Known(ips, origin, null);
      }
      long since = Objects.requireNonNullElse(known.outsideSinceNanos, nowNanos);
      next.put(service.uid(), new Known(ips, known.origin, since));
      if (exists && origin.equals(known.origin) && nowNanos - since < LIMIT.toNanos()) {
        marked.put(service.name(), service.withAnnotation(MARK, origin.pool));
      }
    }
    byUid = next;
    return new Result(replace(snapshot, marked), unproven, !marked.isEmpty());
  }

  private static Pools pools(Snapshot snapshot, List<OwnPool> own) {
    Snapshot.MetalLb metalLb = snapshot.metalLb();
    SortedMap<String, String> none = Collections.emptySortedMap();
    return new Pools(
        metalLb != null
            ? metalLb.pools().values()
            : own.stream()
                .map(it -> new AddressPool(it.name(), none, none, it.addresses()))
                .toList(),
        new Faults());
  }

  private static Snapshot replace(Snapshot snapshot, Map<ObjectName, KubeService> marked) {
    if (marked.isEmpty()) {
      return snapshot;
    }
    SortedMap<ObjectName, KubeService> services = new TreeMap<>(snapshot.services());
    services.putAll(marked);
    return new Snapshot(
        services, snapshot.endpoints(), snapshot.nodes(), snapshot.speakers(), snapshot.metalLb());
  }
}
