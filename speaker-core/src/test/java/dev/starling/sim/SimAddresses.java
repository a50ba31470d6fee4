package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * The address thread and the kernel of each node. Addresses outlive a speaker until they expire.
 */
final class SimAddresses {
  private final Cluster cluster;
  private final SplittableRandom random;
  private final Map<Integer, Map<ServiceIp, Long>> expiryNanos = new HashMap<>();
  private final Map<SimNode, Effect.SetAddresses> latest = new HashMap<>();
  private final Map<SimNode, Set<ServiceIp>> added = new HashMap<>();

  private final Set<SimNode> stopped = new HashSet<>();
  private final Set<ServiceIp> onCards = new HashSet<>();

  /** The nodes whose netlink hangs. */
  final Set<Integer> hanging = new HashSet<>();

  /** The nodes that lack the capability. */
  final Set<Integer> denied = new HashSet<>();

  /** The longest time that a request takes, unless its host is slower. */
  long lateMillis = 5;

  /** Whether an announcement without the address fails the history. */
  boolean strict;

  /** Whether kernels answer probes for the addresses on their cards, which delays a claim. */
  boolean kernelsAnswer;

  SimAddresses(Cluster cluster, long seed) {
    this.cluster = cluster;
    random = new SplittableRandom(seed + 2);
  }

  void submit(SimNode node, Effect.SetAddresses request) {
    latest.put(node, request);
    onCards.addAll(request.cards().keySet());
    long millis = Math.max(lateMillis, cluster.loops.slowHosts.getOrDefault(node.index, 0L));
    cluster.timeline.in(
        1 + random.nextLong(millis * 1_000_000), () -> cluster.whenAwake(node, () -> apply(node)));
  }

  private void apply(SimNode node) {
    Effect.SetAddresses request = latest.remove(node);
    if (request == null || stopped.contains(node) || hanging.contains(node.index)) {
      return;
    }
    Map<ServiceIp, Long> present = expiryNanos.computeIfAbsent(node.index, _ -> new HashMap<>());
    // A speaker removes only what it has wanted itself; its predecessor's addresses expire.
    Set<ServiceIp> own = added.computeIfAbsent(node, _ -> new HashSet<>());
    present.keySet().removeIf(ip -> !request.fading().contains(ip) && own.remove(ip));
    own.addAll(request.wanted());
    boolean able = !denied.contains(node.index);
    long expiry = cluster.nowNanos() + request.lifetimeSeconds() * 1_000_000_000L;
    if (able) {
      request.wanted().forEach(ip -> present.put(ip, expiry));
    }
    cluster.step(node, new Event.AddressesSet(request.number()));
    cluster.step(
        node,
        new Event.AddressesRefused(
            request.services().values().stream().filter(_ -> !able).collect(Collectors.toSet())));
  }

  /** A stopping speaker leaves the address behind. */
  void keep(SimNode node, ServiceIp ip, int seconds) {
    stopped.add(node);
    expiryNanos
        .computeIfAbsent(node.index, _ -> new HashMap<>())
        .put(ip, cluster.nowNanos() + seconds * 1_000_000_000L);
  }

  void clear(int node) {
    expiryNanos.remove(node);
  }

  /** Whether this speaker has added an address that is still there. */
  boolean hasAny(SimNode node, List<ServiceIp> ips) {
    return added.getOrDefault(node, Set.of()).stream()
        .anyMatch(ip -> ips.contains(ip) && has(node.index, ip));
  }

  boolean has(int node, ServiceIp ip) {
    Long expiry = expiryNanos.getOrDefault(node, Map.of()).get(ip);
    return expiry != null && expiry - cluster.nowNanos() > 0;
  }

  /** Whether the kernel answers for the IP, with or without its speaker. */
  boolean isOnCard(int node, ServiceIp ip) {
    return kernelsAnswer && onCards.contains(ip) && has(node, ip);
  }

  void requirePresent(SimNode node, List<ServiceIp> announced) {
    if (strict && !announced.stream().allMatch(ip -> has(node.index, ip))) {
      throw new AssertionError(node.name + " announces an IP whose address it lacks: " + announced);
    }
  }
}
