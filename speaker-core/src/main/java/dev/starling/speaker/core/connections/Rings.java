package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.LinkAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes this node's forwarding rules. A ring is sorted by name, so the members need not agree on
 * a history, and a new member leaves the path among the others whole.
 */
final class Rings {
  /**
   * The nodes that may have a connection to an IP.
   *
   * @param members the other live holders
   * @param tails the holders whose speakers are leaving or gone
   */
  private record Holders(boolean ipv6, boolean own, List<String> members, List<String> tails) {}

  final Map<Hop, Set<ServiceIp>> rules = new HashMap<>();

  /** The holders that no link of this node reaches. */
  final SortedSet<String> unreachable = new TreeSet<>();

  boolean tooLarge;

  private final String node;
  private final SortedMap<String, List<LinkAddress>> cards;
  private final PeerHolders peers;
  private final HostSilence silence;
  private final Map<Holders, List<Set<ServiceIp>>> known = new HashMap<>();

  Rings(
      String node,
      SortedMap<String, List<LinkAddress>> cards,
      PeerHolders peers,
      HostSilence silence) {
    this.node = node;
    this.cards = cards;
    this.peers = peers;
    this.silence = silence;
  }

  /**
   * Adds the rules for an IP.
   *
   * @param own whether this node is a holder, and does not merely pass packets on
   * @param interim a node that may have served the IP without this node's knowledge
   */
  void add(KeptIp ip, boolean own, @Nullable String interim) {
    List<String> members = new ArrayList<>();
    for (var peer : peers.live().entrySet()) {
      if (peer.getValue().holds(ip.key())) {
        members.add(peer.getKey());
      }
    }
    // Some member may take a leaving node out of the ring before this one does.
    List<String> tails = new ArrayList<>(members);
    tails.removeIf(peer -> !peers.reportOf(peer).leaving());
    for (PeerHolders.Absent each : peers.absent()) {
      if (each.held.containsKey(ip.key())) {
        tails.add(each.node);
      }
    }
    peers.absent().stream()
        .filter(it -> it.node.equals(interim) && !it.report.leaving())
        .forEach(it -> tails.add(it.node));
    for (Set<ServiceIp> ips :
        known.computeIfAbsent(new Holders(ip.ip().isIpv6(), own, members, tails), this::rulesOf)) {
      ips.add(ip.ip());
    }
  }

  private List<Set<ServiceIp>> rulesOf(Holders holders) {
    for (String peer : holders.members) {
      if (cards.keySet().stream().allMatch(link -> addressOf(peer, link, holders.ipv6) == null)) {
        unreachable.add(peer);
      }
    }
    List<Set<ServiceIp>> sets = new ArrayList<>();
    for (String link : cards.keySet()) {
      Hop hop = hop(link, holders);
      if (hop.next() != null || hop.tail() != null) {
        sets.add(rules.computeIfAbsent(hop, _ -> new HashSet<>()));
      }
    }
    return sets;
  }

  private Hop hop(String link, Holders holders) {
    Predicate<String> usable =
        peer -> addressOf(peer, link, holders.ipv6) != null && !silence.isSilent(peer, link);
    ServiceIp tail =
        holders.tails.stream()
            .filter(usable)
            .findFirst()
            .map(peer -> addressOf(peer, link, holders.ipv6))
            .orElse(null);
    TreeSet<String> ring =
        holders.members.stream().filter(usable).collect(Collectors.toCollection(TreeSet::new));
    if (ring.isEmpty()) {
      return new Hop(link, 0, null, tail);
    }
    int size = ring.size() + (holders.own ? 1 : 0);
    tooLarge |= size > Hop.SIZE_MAX;
    String next = Objects.requireNonNullElse(ring.higher(node), ring.first());
    return new Hop(link, Math.min(size, Hop.SIZE_MAX), addressOf(next, link, holders.ipv6), tail);
  }

  private @Nullable ServiceIp addressOf(String peer, String link, boolean ipv6) {
    return peers.reportOf(peer).addressesBeside(cards.getOrDefault(link, List.of())).stream()
        .filter(it -> it.isIpv6() == ipv6)
        .findFirst()
        .orElse(null);
  }
}
