package dev.starling.speaker.core.placement;

import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.ServicePlan;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The standings of all nodes, and the order that follows from them. Immutable.
 *
 * <p>A peer may still elect by an earlier standing of this node. This node therefore goes by the
 * worst of those for each IP: it releases an IP at once, and claims one only after the peers have
 * acknowledged the reason.
 */
public final class Standings {
  /** No node has placement settings. */
  public static final Standings NONE =
      new Standings("", List.of(Standing.NEUTRAL), new TreeMap<>(), new TreeMap<>());

  private final String self;
  private final List<Standing> own;
  private final SortedMap<String, Standing> peers;
  private final SortedMap<String, ServiceRule> shared;
  private final List<Standing> withEntries;
  private final boolean neutral;

  /**
   * Creates a snapshot; the caller must not change the maps afterwards.
   *
   * @param own the standings of this node that a peer may go by, oldest first
   * @param peers by node; a missing one is neutral
   * @param shared the rules that all nodes read from one source, by service
   */
  Standings(
      String self,
      List<Standing> own,
      SortedMap<String, Standing> peers,
      SortedMap<String, ServiceRule> shared) {
    this.self = self;
    this.own = own;
    this.peers = peers;
    this.shared = shared;
    List<Standing> all = Stream.concat(own.stream(), peers.values().stream()).toList();
    withEntries = all.stream().filter(standing -> !standing.entries().isEmpty()).toList();
    neutral = shared.isEmpty() && all.stream().allMatch(Standing.NEUTRAL::equals);
  }

  /** Whether every order is that without placement settings. */
  public boolean isNeutral() {
    return neutral;
  }

  /** Sorts the nodes for an IP. {@code plain} is their order without placement settings. */
  public List<String> order(ServiceIp ip, ServicePlan service, List<String> plain) {
    if (neutral) {
      return plain;
    }
    List<String> worst = order(ip, service, plain, own.getFirst());
    for (Standing mine : own.subList(1, own.size())) {
      List<String> order = order(ip, service, plain, mine);
      worst = order.indexOf(self) > worst.indexOf(self) ? order : worst;
    }
    return worst;
  }

  private List<String> order(ServiceIp ip, ServicePlan service, List<String> plain, Standing mine) {
    List<String> hashed = hashed(ip, plain, mine);
    long[] keys = new long[hashed.size()];
    for (int i = 0; i < keys.length; i++) {
      Standing standing = of(hashed.get(i), mine);
      int rank = bid(hashed.get(i), standing, ip, service).rank(standing.held().contains(ip));
      keys[i] = (long) rank << Integer.SIZE | i;
    }
    Arrays.sort(keys);
    List<String> order = Arrays.stream(keys).mapToObj(key -> hashed.get((int) key)).toList();
    return order.equals(plain) ? plain : order;
  }

  private List<String> hashed(ServiceIp ip, List<String> plain, Standing mine) {
    return companions(ip).isEmpty()
        ? plain
        : Rendezvous.orderBy(node -> leader(of(node, mine), ip), plain);
  }

  private static ServiceIp leader(Standing standing, ServiceIp ip) {
    return Objects.requireNonNullElse(standing.hashKey(ip), ip);
  }

  private Standing of(String node, Standing mine) {
    return node.equals(self) ? mine : peers.getOrDefault(node, Standing.NEUTRAL);
  }

  private Bid bid(String node, Standing standing, ServiceIp ip, ServicePlan service) {
    Standing.Entry entry = standing.entries().get(ip);
    if (entry != null) {
      return entry.bid();
    }
    Bid fallback = standing.fallback();
    ServiceRule rule = shared.get(service.name());
    if (rule == null) {
      return fallback;
    }
    List<String> preferred = rule.preference().nodes();
    Duration failback = rule.preference().failback();
    return new Bid(
        fallback.health(),
        failback == null
            ? fallback.stable()
            : !failback.equals(Preference.NEVER) && standing.stableMillis() >= failback.toMillis(),
        preferred == null ? fallback.preference() : Bid.position(node, preferred));
  }

  /** Returns the IPs that any node keeps together with this one; empty if none does. */
  public SortedSet<ServiceIp> companions(ServiceIp ip) {
    SortedSet<ServiceIp> companions = new TreeSet<>();
    for (Standing standing : withEntries) {
      Standing.Entry entry = standing.entries().get(ip);
      if (entry != null && entry.together()) {
        companions.addAll(entry.ips());
      }
    }
    return companions;
  }

  /** Returns the IPs that this node keeps together with this one; empty if there are none. */
  public List<ServiceIp> together(ServiceIp ip) {
    Standing.Entry entry = own.getLast().entries().get(ip);
    return entry != null && entry.together() ? entry.ips() : List.of();
  }

  /** Returns the nodes that a failed check keeps from owning the IP. */
  public SortedSet<String> excluded(ServiceIp ip) {
    SortedSet<String> excluded = new TreeSet<>();
    if (!withEntries.isEmpty()) {
      Stream.concat(Stream.of(self), peers.keySet().stream())
          .filter(node -> health(node, ip) == ServiceHealth.EXCLUDED)
          .forEach(node -> excluded.add(node));
    }
    return excluded;
  }

  /** Whether a peer declares the IP as its own. */
  public boolean isHeldBy(String peer, ServiceIp ip) {
    return peers.getOrDefault(peer, Standing.NEUTRAL).held().contains(ip);
  }

  /** Returns the weight of a node's failing checks for an IP; 0 if it is healthy. */
  public int weight(String node, ServiceIp ip) {
    Standing.Entry entry = versions(node).getLast().entries().get(ip);
    return entry == null || entry.bid().health() == ServiceHealth.HEALTHY
        ? 0
        : entry.bid().weight();
  }

  /** Returns the health of a node for an IP. */
  public ServiceHealth health(String node, ServiceIp ip) {
    ServiceHealth health = ServiceHealth.HEALTHY;
    for (Standing standing : versions(node)) {
      Standing.Entry entry = standing.entries().get(ip);
      health = entry == null ? health : health.worst(entry.bid().health());
    }
    return health;
  }

  /**
   * Returns the candidates that rank behind the winner for their health or their failback time,
   * each with the word for that.
   *
   * @param candidates best first
   * @param plain the order without placement settings
   */
  public SortedMap<String, String> outranked(
      List<String> candidates, ServiceIp ip, ServicePlan service, List<String> plain) {
    SortedMap<String, String> words = new TreeMap<>();
    if (neutral || candidates.isEmpty()) {
      return words;
    }
    String winner = candidates.getFirst();
    Standing mine = own.getLast();
    int best = bid(winner, of(winner, mine), ip, service).preference();
    boolean hashedBefore = true;
    for (String node : hashed(ip, plain, mine)) {
      hashedBefore &= !node.equals(winner);
      int preference = bid(node, of(node, mine), ip, service).preference();
      if (!node.equals(winner) && health(node, ip) != ServiceHealth.HEALTHY) {
        words.put(node, "UNHEALTHY");
      } else if (preference < best || (preference == best && hashedBefore)) {
        words.put(node, "FAILBACK");
      }
    }
    words.keySet().retainAll(candidates);
    return words;
  }

  private List<Standing> versions(String node) {
    return node.equals(self) ? own : List.of(peers.getOrDefault(node, Standing.NEUTRAL));
  }

  /** Returns the IPs whose order may differ from that in {@code before}; null for all IPs. */
  public @Nullable SortedSet<ServiceIp> changedSince(Standings before) {
    SortedSet<ServiceIp> changed = new TreeSet<>();
    if (neutral && before.neutral) {
      return changed;
    }
    if (!shared.equals(before.shared)) {
      return null;
    }
    SortedSet<String> nodes = new TreeSet<>(peers.keySet());
    nodes.addAll(before.peers.keySet());
    nodes.add(self);
    for (String node : nodes) {
      List<Standing> was = before.versions(node);
      List<Standing> is = versions(node);
      if (!was.equals(is)) {
        for (Standing other : Stream.concat(was.stream(), is.stream()).toList()) {
          if (!addDifferences(is.getLast(), other, changed)) {
            return null;
          }
        }
      }
    }
    return changed;
  }

  /** Returns false if the two differ for all IPs. */
  private static boolean addDifferences(Standing one, Standing other, SortedSet<ServiceIp> ips) {
    Stream.concat(one.entries().keySet().stream(), other.entries().keySet().stream())
        .filter(ip -> !Objects.equals(one.entries().get(ip), other.entries().get(ip)))
        .forEach(ip -> ips.add(ip));
    Stream.concat(one.held().stream(), other.held().stream())
        .filter(ip -> one.held().contains(ip) != other.held().contains(ip))
        .forEach(ip -> ips.add(ip));
    return one.fallback().equals(other.fallback()) && one.stableMillis() == other.stableMillis();
  }
}
