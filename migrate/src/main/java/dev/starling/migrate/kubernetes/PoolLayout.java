package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.kube.client.json.JsonTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Fits the origins' pools to Starling's, which do not overlap and announce all their IPs alike. An
 * IP in use that does not fit its pool moves to a pool {@code pinned}, which assigns only on
 * request.
 */
final class PoolLayout {
  private final List<Pool> pools = new ArrayList<>();
  private final List<AddressRange> reserved = new ArrayList<>();

  /**
   * A pool of an origin.
   *
   * @param options its fields that restrict the assignment
   * @param admits whether a Service in use meets those
   * @param unused its announcement if no Service uses it
   */
  record Pool(
      String name,
      List<AddressRange> ranges,
      JsonTree options,
      Predicate<Draft.Served> admits,
      Announcement unused) {
    Pool with(List<AddressRange> others) {
      return new Pool(name, others, options, admits, unused);
    }

    boolean fits(Collection<Draft.Served> group) {
      return group.stream()
          .allMatch(
              it ->
                  it.ips().stream().allMatch(ip -> AddressRanges.contain(ranges, ip))
                      && admits.test(it));
    }

    boolean complements(Pool other) {
      return options.equals(other.options)
          && unused.equals(other.unused)
          && ranges.stream()
              .noneMatch(
                  own ->
                      other.ranges.stream()
                          .anyMatch(it -> it.first().isIpv6() == own.first().isIpv6()));
    }
  }

  /** Adds a pool. Of two that overlap, the earlier keeps the addresses. */
  void add(Pool pool) {
    pools.add(pool);
  }

  /** Keeps an address from being assigned. */
  void reserve(ServiceIp ip) {
    reserved.add(AddressRanges.of(ip));
  }

  List<JsonTree> values(
      Collection<Draft.Served> services, Set<String> allPeers, Set<String> notes) {
    List<List<Draft.Served>> pinned = groups(services);
    Map<Pool, Announcement> announced = new LinkedHashMap<>();
    for (Pool pool : disjoint(notes)) {
      Announcement usual =
          pinned.stream()
              .filter(pool::fits)
              .map(PoolLayout::announcement)
              .filter(each -> !each.equals(Announcement.NONE))
              .collect(
                  Collectors.groupingBy(each -> each, LinkedHashMap::new, Collectors.counting()))
              .entrySet()
              .stream()
              .max(Map.Entry.comparingByValue())
              .map(Map.Entry::getKey)
              .orElse(pool.unused());
      pinned.removeIf(
          group ->
              pool.fits(group) && List.of(usual, Announcement.NONE).contains(announcement(group)));
      announced.put(pool, usual);
    }
    Map<Announcement, List<AddressRange>> apart = new LinkedHashMap<>();
    for (List<Draft.Served> group : pinned) {
      apart
          .computeIfAbsent(announcement(group), _ -> new ArrayList<>())
          .addAll(
              group.stream()
                  .flatMap(it -> it.ips().stream())
                  .distinct()
                  .map(AddressRanges::of)
                  .toList());
    }
    List<AddressRange> holes = apart.values().stream().flatMap(List::stream).toList();
    Map<String, JsonTree> values = new LinkedHashMap<>();
    announced.forEach(
        (pool, how) ->
            put(
                values,
                pool.name(),
                AddressRanges.minus(pool.ranges(), holes),
                pool.options().merge(how.fields(allPeers))));
    apart.forEach(
        (how, ips) ->
            put(
                values,
                "pinned",
                ips,
                JsonTree.of("autoAssign", false).merge(how.fields(allPeers))));
    if (!apart.isEmpty()) {
      notes.add(
          "The pool pinned has the IPs that fit no other pool. Add an IP to a pool before a new"
              + " Service requests it");
    }
    return List.copyOf(values.values());
  }

  private static void put(
      Map<String, JsonTree> values, String name, List<AddressRange> ranges, JsonTree fields) {
    String free = name;
    for (int number = 2; values.containsKey(free); number++) {
      free = name + "-" + number;
    }
    if (!ranges.isEmpty()) {
      values.put(
          free, JsonTree.of("name", free, "addresses", AddressRanges.texts(ranges)).merge(fields));
    }
  }

  /** Removes overlaps, and joins pools of two families: a Service takes both IPs from one. */
  private List<Pool> disjoint(Set<String> notes) {
    List<AddressRange> taken = new ArrayList<>(reserved);
    List<Pool> result = new ArrayList<>();
    for (Pool pool : pools) {
      List<AddressRange> own = new ArrayList<>();
      for (AddressRange range : pool.ranges()) {
        own.addAll(AddressRanges.minus(List.of(range), taken));
        taken.add(range);
      }
      if (!own.equals(pool.ranges())) {
        notes.add(
            "The pool "
                + pool.name()
                + " leaves out addresses of another pool or of the API server");
      }
      Pool partner = result.stream().filter(pool::complements).findFirst().orElse(null);
      if (partner != null) {
        own.addAll(0, partner.ranges());
        result.set(result.indexOf(partner), partner.with(own));
      } else if (!own.isEmpty()) {
        result.add(pool.with(own));
      }
    }
    return result;
  }

  /** Groups the Services that shared IPs connect. */
  private static List<List<Draft.Served>> groups(Collection<Draft.Served> services) {
    TreeMap<ServiceIp, List<Draft.Served>> users = new TreeMap<>();
    services.forEach(
        it -> it.ips().forEach(ip -> users.computeIfAbsent(ip, _ -> new ArrayList<>()).add(it)));
    List<List<Draft.Served>> groups = new ArrayList<>();
    while (!users.isEmpty()) {
      List<Draft.Served> group = users.pollFirstEntry().getValue();
      for (int i = 0; i < group.size(); i++) {
        group.get(i).ips().stream()
            .map(users::remove)
            .filter(Objects::nonNull)
            .forEach(group::addAll);
      }
      groups.add(group);
    }
    return groups;
  }

  private static Announcement announcement(List<Draft.Served> group) {
    return group.stream()
        .map(Draft.Served::announcement)
        .reduce(Announcement.NONE, Announcement::and);
  }
}
