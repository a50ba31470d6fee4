package dev.starling.core.announce.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the announced IPs into prefixes. An aggregate stays while any of its IPs is announced. */
public final class Prefixes {
  private Prefixes() {}

  public static SortedMap<Subnet, Set<Export>> of(List<BgpStatus.Route> routes) {
    SortedMap<Subnet, Set<Export>> prefixes = new TreeMap<>();
    // Thousands of prefixes share a few sets.
    IdentityHashMap<Advertisement, Set<Export>> shared = new IdentityHashMap<>();
    for (BgpStatus.Route route : routes) {
      if (route.isAnnounced()) {
        for (Advertisement each : route.service().advertisements()) {
          Set<Export> exports = shared.computeIfAbsent(each, _ -> Set.of(each.export()));
          prefixes.merge(each.prefixOf(route.ip()), exports, Prefixes::union);
        }
      }
    }
    return Collections.unmodifiableSortedMap(prefixes);
  }

  private static Set<Export> union(Set<Export> one, Set<Export> other) {
    return one.containsAll(other)
        ? one
        : Stream.concat(one.stream(), other.stream()).collect(Collectors.toUnmodifiableSet());
  }
}
