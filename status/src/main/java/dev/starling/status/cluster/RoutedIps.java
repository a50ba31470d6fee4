package dev.starling.status.cluster;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The IPs that this node's plan announces to routers, in order. A set of them is a bit for each, so
 * the routes of 100 nodes with 20,000 IPs take 250 KB. Immutable.
 */
public final class RoutedIps {
  /** Up to this many routes travel as a list, which a node with other settings can read too. */
  static final int LISTED_MAX = 128;

  private final List<BgpStatus.Route> source;
  private final ServiceIp[] ips;
  private final RoutedService[] services;
  private final long digest;

  public RoutedIps(List<BgpStatus.Route> routes) {
    source = routes;
    SortedMap<ServiceIp, RoutedService> byIp = new TreeMap<>();
    routes.forEach(route -> byIp.putIfAbsent(route.ip(), route.service()));
    ips = byIp.keySet().toArray(ServiceIp[]::new);
    services = byIp.values().toArray(RoutedService[]::new);
    long hash = ips.length;
    for (ServiceIp ip : ips) {
      for (byte part : ip.address().getAddress()) {
        hash = (hash ^ part) * 0x100000001b3L;
      }
    }
    digest = hash;
  }

  @SuppressWarnings("ReferenceEquality") // The core makes a new list for each change.
  public boolean isOf(List<BgpStatus.Route> routes) {
    return routes == source;
  }

  int size() {
    return ips.length;
  }

  ServiceIp ip(int index) {
    return ips[index];
  }

  RoutedService service(int index) {
    return services[index];
  }

  /** Returns a negative number for an IP that is not routed. */
  int indexOf(ServiceIp ip) {
    return Arrays.binarySearch(ips, ip);
  }

  /** Returns, for a report, the routes that a router has from this node. */
  public NodeReport.Routes encode(Predicate<BgpStatus.Route> delivered) {
    BitSet bits = new BitSet();
    source.stream().filter(delivered).forEach(route -> bits.set(indexOf(route.ip())));
    int count = bits.cardinality();
    if (count <= LISTED_MAX) {
      List<String> listed = bits.stream().mapToObj(index -> ips[index].text()).toList();
      return new NodeReport.Routes(count, listed, /* digest= */ null, /* bits= */ null);
    }
    return new NodeReport.Routes(
        count, /* ips= */ null, digest, Base64.getEncoder().encodeToString(bits.toByteArray()));
  }

  /** Reads a node's routes. Returns null if its bits stand for other IPs than this table's. */
  @Nullable BitSet decode(NodeReport.@Nullable Routes routes) {
    if (routes == null) {
      return new BitSet();
    }
    if (routes.bits() == null) {
      BitSet bits = new BitSet();
      for (String text : Objects.requireNonNullElse(routes.ips(), List.<String>of())) {
        ServiceIp ip = ServiceIp.parse(text);
        int index = ip == null ? -1 : indexOf(ip);
        if (index >= 0) {
          bits.set(index);
        }
      }
      return bits;
    }
    try {
      return Objects.equals(routes.digest(), digest)
          ? BitSet.valueOf(Base64.getDecoder().decode(routes.bits()))
          : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
