package dev.starling.migrate.kubernetes;

import dev.starling.kube.client.json.JsonTree;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * How an IP is announced.
 *
 * @param interfaces empty for all
 * @param peers the names of the BGP peers that get a route
 * @param route the other fields of a pool's section {@code bgp}
 */
record Announcement(boolean layer2, Set<String> interfaces, Set<String> peers, JsonTree route) {
  static final Announcement NONE = byBgp(Set.of(), JsonTree.of());

  static Announcement onLayer2(Collection<String> interfaces) {
    return new Announcement(true, new TreeSet<>(interfaces), Set.of(), JsonTree.of());
  }

  static Announcement byBgp(Set<String> peers, JsonTree route) {
    return new Announcement(false, Set.of(), peers, peers.isEmpty() ? JsonTree.of() : route);
  }

  boolean isRouted() {
    return !peers.isEmpty();
  }

  Announcement and(Announcement other) {
    boolean everywhere =
        Stream.of(this, other).anyMatch(it -> it.layer2 && it.interfaces.isEmpty());
    Set<String> communities = union(route.texts("communities"), other.route.texts("communities"));
    return new Announcement(
        layer2 || other.layer2,
        everywhere ? Set.of() : union(interfaces, other.interfaces),
        union(peers, other.peers),
        route.merge(other.route).merge(JsonTree.of("communities", communities)));
  }

  private static Set<String> union(Collection<String> one, Collection<String> other) {
    Set<String> all = new TreeSet<>(one);
    all.addAll(other);
    return all;
  }

  /** Returns the fields of a pool. */
  JsonTree fields(Set<String> allPeers) {
    List<String> ways = layer2 ? List.of("l2", "bgp") : List.of("bgp");
    return JsonTree.of(
        "interfaces",
        interfaces,
        "announce",
        isRouted() ? ways : null,
        "bgp",
        JsonTree.of("peers", peers.equals(allPeers) ? null : peers).merge(route));
  }
}
