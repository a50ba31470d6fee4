package dev.starling.ipam;

import dev.starling.ipam.model.IpRange;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Selector;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Pools for tests. */
public final class TestPools {
  private TestPools() {}

  /** Selects the objects that have a label. */
  public record Has(String label) implements Selector {
    @Override
    public boolean matches(SortedMap<String, String> labels) {
      return labels.containsKey(label);
    }
  }

  /** Each range is {@code first-last} or one address. */
  public static Pool pool(String name, String... ranges) {
    List<IpRange> parsed =
        Stream.of(ranges)
            .map(text -> Draft.ips(text.split("-")))
            .map(ends -> new IpRange(ends.getFirst(), ends.getLast()))
            .toList();
    return new Pool(name, name, parsed, true, false, null, "");
  }

  public static Pool manual(Pool pool) {
    return new Pool(pool.name(), pool.uid(), pool.ranges(), false, false, pool.scope(), "");
  }

  public static Pool avoidingBuggyIps(Pool pool) {
    return new Pool(pool.name(), pool.uid(), pool.ranges(), true, true, null, "");
  }

  public static Pool faulty(Pool pool) {
    return new Pool(pool.name(), pool.uid(), pool.ranges(), true, false, null, "a typo");
  }

  public static Pool scoped(Pool pool, Pool.Scope scope) {
    return new Pool(pool.name(), pool.uid(), pool.ranges(), true, false, scope, "");
  }

  public static Pool ranked(Pool pool, int priority) {
    return scoped(pool, new Pool.Scope(priority, Set.of(), List.of(), List.of()));
  }
}
