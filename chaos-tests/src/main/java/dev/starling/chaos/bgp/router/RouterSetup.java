package dev.starling.chaos.bgp.router;

import java.util.List;
import java.util.stream.Stream;

/**
 * A router's configuration. The router accepts every route, and announces none.
 *
 * @param bfdMillis the interval of all BFD sessions; the multiplier is 3
 */
public record RouterSetup(
    String routerId, long as, int bfdMillis, List<Neighbor> neighbors, List<Static> statics) {
  static final List<String> FAMILIES = List.of("ipv4", "ipv6");

  /** A static ECMP route that uses each next hop only while its BFD session is up. */
  public record Static(String prefix, List<String> nextHops) {}

  /** Copies the lists. */
  public RouterSetup {
    neighbors = List.copyOf(neighbors);
    statics = List.copyOf(statics);
  }

  /** Returns a router without neighbors, with BFD at 3 x 50 ms. */
  public static RouterSetup of(String routerId, long as) {
    return new RouterSetup(routerId, as, 50, List.of(), List.of());
  }

  /** Returns a copy with more neighbors. */
  public RouterSetup with(List<Neighbor> more) {
    List<Neighbor> all = Stream.concat(neighbors.stream(), more.stream()).toList();
    return new RouterSetup(routerId, as, bfdMillis, all, statics);
  }

  /** Returns a copy with one more static route. Only BIRD can do this. */
  public RouterSetup withStatic(String prefix, List<String> nextHops) {
    Stream<Static> added = Stream.of(new Static(prefix, List.copyOf(nextHops)));
    List<Static> all = Stream.concat(statics.stream(), added).toList();
    return new RouterSetup(routerId, as, bfdMillis, neighbors, all);
  }

  /** Returns a copy with another BFD interval. */
  public RouterSetup withBfdMillis(int millis) {
    return new RouterSetup(routerId, as, millis, neighbors, statics);
  }

  static String familyOf(String address) {
    return address.contains(":") ? "ipv6" : "ipv4";
  }
}
