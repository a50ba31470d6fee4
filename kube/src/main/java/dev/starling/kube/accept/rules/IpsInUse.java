package dev.starling.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.accept.rules.Accepted.Kept;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ObjectName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the IPs of a Service announced until it has others, is deleted or changes its type. They
 * stay with the pool that had them last, so that pool's advertisements still limit the nodes and
 * interfaces. A status alone proves nothing: a pool must have had the IPs while the Service did.
 */
public final class IpsInUse {
  /**
   * How long IPs outlast their pool's last advertisement. One sync changes pools and advertisements
   * in any order, and each speaker sees its own order.
   */
  public static final Duration ADVERTISEMENT_GRACE = Duration.ofSeconds(5);

  private PoolsInForce before = PoolsInForce.NONE;
  private Map<String, Kept> keptBefore = Map.of();
  private PoolsInForce storedPools = PoolsInForce.NONE;
  private Map<String, Kept> storedKept = Map.of();
  private Map<String, Long> graceEnds = Map.of();

  /** Why a former pool or advertisement announces the IPs of a Service. */
  public enum Cause {
    /** No pool has the IPs. */
    NO_POOL,
    /** The IPs have moved to a pool without an advertisement. */
    UNADVERTISED_POOL,
    /** The last advertisement is gone, and its successor may be among the refused objects. */
    REFUSED_SUCCESSOR,
    /** The last advertisement has just gone. */
    GRACE
  }

  /** A Service whose IPs are kept. */
  public record Entry(ObjectName service, String uid, Kept kept, Cause cause) {
    /** Says why the IPs are kept. */
    public String text() {
      String why =
          switch (cause) {
            case NO_POOL -> "no pool has it any more";
            case UNADVERTISED_POOL -> "its new pool has no advertisement";
            case REFUSED_SUCCESSOR, GRACE -> "its pool has lost an advertisement";
          };
      return "Service %s keeps %s, announced as from pool %s, although %s"
          .formatted(service, kept.ips(), kept.pool().name(), why);
    }

    /** Says how to end that. */
    public String remedy() {
      return switch (cause) {
        case NO_POOL ->
            "Restore the pool. "
                + new ServiceKey(service.namespace(), service.name()).releaseAdvice();
        case UNADVERTISED_POOL ->
            "Advertise the new pool. To release the IP, delete that advertisement again";
        case REFUSED_SUCCESSOR, GRACE -> "Correct or delete the new objects that are refused";
      };
    }
  }

  /**
   * The outcome for one snapshot.
   *
   * @param unproven the UIDs of Services whose IPs no known pool has had
   * @param graceNanos until the first grace ends; 0 without one
   */
  public record Result(List<Entry> entries, Set<String> unproven, long graceNanos) {}

  /** Takes the stored copy, which proves what other speakers have seen. */
  void adopt(Accepted copy) {
    storedPools = new PoolsInForce(copy.configuration());
    storedKept = copy.kept();
  }

  /**
   * Finds the Services whose IPs {@code pools} would silence.
   *
   * @param awaitsSuccessor whether a new pool or advertisement is refused
   * @param fresh false for objects from the cache file, which are not remembered
   */
  Result apply(
      PoolsInForce pools,
      Collection<KubeService> services,
      boolean awaitsSuccessor,
      boolean fresh,
      long nowNanos) {
    List<Entry> entries = new ArrayList<>();
    Set<String> unproven = new HashSet<>();
    Map<String, Long> ends = new HashMap<>();
    for (KubeService service : services) {
      String uid = service.uid();
      List<ServiceIp> ips = ipsOf(service);
      if (ips.isEmpty()) {
        continue;
      }
      AdvertisedPool having = pools.having(ips);
      AdvertisedPool was = former(uid, ips, pools == before ? having : before.having(ips));
      if (was == null) {
        if (having == null) {
          unproven.add(uid);
        }
        continue;
      }
      AdvertisedPool now = having != null ? having : pools.versionOf(was);
      AdvertisedPool pool = now == null ? pools.refreshed(was) : now;
      Cause cause = having == null ? Cause.NO_POOL : null;
      if (now != null && lostAdvertisement(was, now)) {
        long end = graceEnds.getOrDefault(uid, nowNanos + ADVERTISEMENT_GRACE.toNanos());
        Cause lost = causeOf(was, now, awaitsSuccessor);
        if (lost == Cause.GRACE) {
          ends.put(uid, end);
        }
        if (lost != Cause.GRACE || end - nowNanos > 0) {
          pool = bridged(pools.refreshed(was), now);
          cause = Objects.requireNonNullElse(cause, lost);
        }
      }
      if (cause != null) {
        entries.add(new Entry(service.name(), uid, new Kept(ips, pool), cause));
      }
    }
    graceEnds = ends;
    if (fresh) {
      before = pools;
      keptBefore = byUid(entries);
    }
    long grace =
        ends.values().stream()
            .mapToLong(end -> end - nowNanos)
            .filter(left -> left > 0)
            .min()
            .orElse(0);
    return new Result(List.copyOf(entries), unproven, grace);
  }

  static Map<String, Kept> byUid(List<Entry> entries) {
    Map<String, Kept> kept = new HashMap<>();
    entries.forEach(it -> kept.put(it.uid, it.kept));
    return kept;
  }

  private static List<ServiceIp> ipsOf(KubeService service) {
    return !service.isLoadBalancer() || service.ingress().size() > Limits.IPS_OF_SERVICE
        ? List.of()
        : service.ingress().stream().map(ServiceIp::parse).filter(Objects::nonNull).toList();
  }

  /* A stored entry goes first, so that all speakers come to announce alike. */
  private @Nullable AdvertisedPool former(
      String uid, List<ServiceIp> ips, @Nullable AdvertisedPool own) {
    for (Map<String, Kept> all : List.of(storedKept, keptBefore)) {
      Kept kept = all.get(uid);
      if (kept != null && kept.ips().containsAll(ips)) {
        return kept.pool();
      }
    }
    return own != null ? own : storedPools.having(ips);
  }

  /* A pool of the settings states its protocols itself, so nothing can be missing from it. */
  private static boolean lostAdvertisement(AdvertisedPool was, AdvertisedPool now) {
    return !now.inSettings()
        && ((now.layer2().isEmpty() && !was.layer2().isEmpty())
            || (now.routes().isEmpty() && !was.routes().isEmpty()));
  }

  private static Cause causeOf(AdvertisedPool was, AdvertisedPool now, boolean awaitsSuccessor) {
    if (!now.isVersionOf(was) && !now.isAdvertised()) {
      return Cause.UNADVERTISED_POOL;
    }
    return awaitsSuccessor ? Cause.REFUSED_SUCCESSOR : Cause.GRACE;
  }

  private static AdvertisedPool bridged(AdvertisedPool was, AdvertisedPool now) {
    return new AdvertisedPool(
        was.pool(),
        was.inSettings(),
        now.layer2().isEmpty() ? was.layer2() : now.layer2(),
        now.routes().isEmpty() ? was.routes() : now.routes());
  }
}
