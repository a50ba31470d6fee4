package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.IpRange;
import dev.starling.ipam.model.Pool;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The pools with their faults. A faulty pool gives out nothing, and keeps what it has given. */
public final class PoolTable {
  private final AssignablePools pools;
  private final String refused;
  private final Map<String, Pool> byName = new HashMap<>();
  private final SortedMap<String, String> faults = new TreeMap<>();

  public PoolTable(AssignablePools pools) {
    this(pools, "");
  }

  /** {@code refused} names a pool whose change {@code pools} lacks, or is empty. */
  public PoolTable(AssignablePools pools, String refused) {
    this.pools = pools;
    this.refused = refused;
    for (Pool pool : pools.all()) {
      byName.put(pool.name(), pool);
      if (!pool.fault().isEmpty()) {
        faults.put(pool.name(), pool.fault());
      } else if (pool.ranges().isEmpty()) {
        faults.put(pool.name(), "it has no addresses");
      }
    }
    findOverlaps();
  }

  /* Both pools are faulty, because either may be meant to keep the addresses from the other. */
  private void findOverlaps() {
    record Owned(IpRange range, String pool) {}
    List<Owned> sorted =
        pools.all().stream()
            .flatMap(pool -> pool.ranges().stream().map(range -> new Owned(range, pool.name())))
            .sorted(Comparator.comparing(owned -> owned.range().first()))
            .toList();
    Owned widest = null;
    for (Owned each : sorted) {
      if (widest != null && widest.range().contains(each.range().first())) {
        String overlap = "%s overlaps %s of pool %s";
        faults.putIfAbsent(
            each.pool(), overlap.formatted(each.range(), widest.range(), widest.pool()));
        faults.putIfAbsent(
            widest.pool(), overlap.formatted(widest.range(), each.range(), each.pool()));
      }
      if (widest == null || widest.range().last().compareTo(each.range().last()) < 0) {
        widest = each;
      }
    }
  }

  public AssignablePools pools() {
    return pools;
  }

  public String refused() {
    return refused;
  }

  /** Returns what is wrong with each faulty pool, by name. */
  public SortedMap<String, String> faults() {
    return Collections.unmodifiableSortedMap(faults);
  }

  public @Nullable Pool named(String name) {
    return byName.get(name);
  }

  /** Returns the first pool by name that has all of {@code ips}. */
  public @Nullable Pool having(List<ServiceIp> ips) {
    for (Pool pool : pools.all()) {
      if (ips.stream().allMatch(pool::contains)) {
        return pool;
      }
    }
    return null;
  }

  /** Returns a clause that says what is wrong with a pool, or null. */
  @Nullable String faultOf(String pool) {
    String fault = faults.get(pool);
    return fault == null ? null : "pool " + pool + " is faulty (" + fault + ")";
  }

  /** Returns why the pools cannot justify taking an IP away, or null if they can. */
  @Nullable String doubt() {
    if (!refused.isEmpty()) {
      return "a change of " + refused + " is refused";
    }
    if (byName.isEmpty()) {
      return "there is no pool";
    }
    return faults.isEmpty() ? null : faultOf(faults.firstKey());
  }
}
