package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.Hop;
import dev.starling.core.connections.requests.KeptIp;
import dev.starling.core.connections.ring.Ranks.Place;
import dev.starling.core.connections.ring.Ranks.Presence;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes this node's forwarding rules: for each IP and link, where the kernel sends a packet of a
 * connection that it does not know. One object computes one set of rules.
 *
 * <p>Suppose that n1, n2 and n3 all have connections to an IP, and so are its <i>holders</i>. A
 * packet may arrive at any of them, and a kernel resets a connection that it does not know. So n1
 * passes such a packet to n2, n2 to n3, and n3 to n1, until one knows it. This <i>ring</i> is
 * sorted by name, so the members need not agree on a history, and a new member leaves the path
 * among the others whole. See {@code
 * ConnectionsSimTest.everyNextHopOfARouterReachesEveryConnection}.
 *
 * <p>A holder whose speaker is gone may pass nothing on, so it comes after the ring, as a
 * <i>tail</i>. From the youngest tail a packet goes down the <i>chain</i> of {@link Ranks} to the
 * older holders. {@link Hop} says how the kernel counts these hops. IPs with the same holders share
 * their rules, so 1,000 IPs need only a few.
 */
public final class Rings {
  /** How well this node knows the other holders. A client repeats a packet that is dropped. */
  public enum Knowledge {
    COMPLETE,
    /** A holder may be missing, so a packet whose search ends here is dropped. */
    PARTIAL,
    /** The known holders may have removed their rules, so each unknown packet is dropped. */
    OUTDATED
  }

  /**
   * The nodes that may have a connection to an IP.
   *
   * @param wide whether the ring may outgrow {@link Hop#SIZE_MAX} at any moment
   * @param members the other holders in the ring
   * @param tails the holders whose speakers are leaving or gone, youngest first
   * @param chain the candidates for {@link Hop#onward}, best first
   */
  private record Holders(
      boolean ipv6,
      boolean own,
      boolean wide,
      List<String> members,
      List<String> tails,
      List<String> chain) {
    /** Returns the size of the ring with these peers. */
    int sizeOf(Set<String> ring) {
      return ring.size() + (own ? 1 : 0);
    }
  }

  public final Map<Hop, Set<ServiceIp>> rules = new HashMap<>();

  /** The holders that no link of this node reaches. */
  public final SortedSet<String> unreachable = new TreeSet<>();

  /** The IPs that have a rule only because this node is {@linkplain #prepare prepared} for them. */
  public final Set<ServiceIp> standby = new HashSet<>();

  public boolean tooLarge;

  private final String node;
  private final SortedMap<String, List<LinkAddress>> cards;
  private final PeerHolders peers;
  private final HostSilence silence;
  private final Ranks ranks;
  private final int nodes;
  private final Knowledge knowledge;
  private final Map<Holders, List<Set<ServiceIp>>> known = new HashMap<>();

  /** Begins the rules of a node in a cluster of so many {@code nodes}. */
  public Rings(
      String node,
      SortedMap<String, List<LinkAddress>> cards,
      PeerHolders peers,
      HostSilence silence,
      Ranks ranks,
      int nodes,
      Knowledge knowledge) {
    this.knowledge = knowledge;
    this.ranks = ranks;
    this.nodes = nodes;
    ranks.begin();
    this.node = node;
    this.cards = cards;
    this.peers = peers;
    this.silence = silence;
  }

  /**
   * Adds the rules for an IP.
   *
   * @param own whether this node is a holder, and does not merely pass packets on
   */
  public void add(KeptIp ip, boolean own) {
    add(ip, others -> ranks.place(ip.key(), own, others));
  }

  /**
   * Adds the rules for an IP that this node may claim early. They pass every unknown packet to the
   * holders, and none arrives before that claim. The peers do not learn of them.
   */
  public void prepare(KeptIp ip) {
    standby.add(ip.ip());
    add(ip, _ -> null);
  }

  private void add(KeptIp ip, Function<List<Place>, @Nullable Place> placeAmong) {
    int key = ip.key();
    List<String> members = new ArrayList<>();
    List<Place> places = new ArrayList<>();
    boolean ranked = true;
    for (var peer : peers.live().entrySet()) {
      HolderReport theirs = peer.getValue();
      if (theirs.holds(key)) {
        members.add(peer.getKey());
        // Some member may take a leaving node out of the ring before this one does.
        boolean away = theirs.leaving() || peers.hasJustReturned(peer.getKey());
        places.add(
            new Place(peer.getKey(), theirs.rank(key), away ? Presence.AWAY : Presence.PRESENT));
        ranked &= theirs.ranks() != null;
      }
    }
    for (AbsentHolder each : peers.absent()) {
      if (each.held.containsKey(key) && !peers.isReady(each.node)) {
        places.add(each.place(key));
        ranked &= each.report.ranks() != null;
        if (each.isInRing(key)) {
          members.add(each.node);
        }
      }
    }
    members.removeIf(peers::isRejoining);
    // Without ranks a rule leads to the host that left last, and the list has that order.
    List<Place> byRank = places.stream().sorted(Place.OLDEST_FIRST.reversed()).toList();
    Place self = placeAmong.apply(byRank);
    List<String> tails = names((ranked ? byRank : places).stream().filter(Place::away));
    List<String> chain = names(byRank.stream().filter(it -> self != null && it.isOlderThan(self)));
    if (!ranked) {
      chain.clear();
      chain.addAll(tails);
    } else if (places.size() >= Hop.TTL_BASE) {
      // The TTL does not last for the whole chain, and the ring has visited the other holders.
      chain.sort(Comparator.comparing(name -> !tails.contains(name)));
    }
    // A host that may not have served has no rule, so it comes last.
    for (AbsentHolder each : peers.absent()) {
      if (each.isAssumed() && !tails.contains(each.node)) {
        tails.add(each.node);
        chain.add(each.node);
      }
    }
    // The oldest holder leads back to the front, where a host may have lost its rule.
    chain.addAll(tails);
    boolean wide = ip.isActiveActive() && nodes > Hop.SIZE_MAX;
    var holders =
        new Holders(ip.ip().isIpv6(), ranks.declared().contains(key), wide, members, tails, chain);
    for (Set<ServiceIp> ips : known.computeIfAbsent(holders, this::addRules)) {
      ips.add(ip.ip());
    }
  }

  private static List<String> names(Stream<Place> places) {
    return places.map(Place::node).collect(Collectors.toCollection(ArrayList::new));
  }

  private List<Set<ServiceIp>> addRules(Holders holders) {
    for (String peer : holders.members) {
      if (cards.keySet().stream().allMatch(link -> addressOf(peer, link, holders.ipv6) == null)) {
        unreachable.add(peer);
      }
    }
    List<Set<ServiceIp>> sets = new ArrayList<>();
    for (String link : cards.keySet()) {
      TreeSet<String> ring =
          holders.members.stream()
              .filter(peer -> isUsable(peer, link, holders))
              .collect(Collectors.toCollection(TreeSet::new));
      tooLarge |= knowledge != Knowledge.OUTDATED && holders.sizeOf(ring) > Hop.WIDE_SIZE_MAX;
      Hop hop = hop(link, ring, holders);
      if (hop.next() != null || hop.tail() != null || hop.drops()) {
        sets.add(rules.computeIfAbsent(hop, _ -> new HashSet<>()));
      }
    }
    return sets;
  }

  /** Whether packets can go to the peer on this link. A silent host would swallow them. */
  private boolean isUsable(String peer, String link, Holders holders) {
    return addressOf(peer, link, holders.ipv6) != null && !silence.isSilent(peer, link);
  }

  private Hop hop(String link, NavigableSet<String> ring, Holders holders) {
    if (knowledge == Knowledge.OUTDATED) {
      return Hop.droppingAll(link);
    }
    boolean drops = knowledge == Knowledge.PARTIAL;
    Predicate<String> usable = peer -> isUsable(peer, link, holders);
    ServiceIp tail = firstOf(holders.tails.stream().filter(usable), link, holders);
    ServiceIp onward = firstOf(holders.chain.stream().filter(usable), link, holders);

    if (ring.isEmpty()) {
      return Hop.withoutRing(link, tail, onward, drops);
    }
    int size = holders.sizeOf(ring);
    boolean wide = holders.wide || size > Hop.SIZE_MAX;

    String next = Objects.requireNonNullElse(ring.higher(node), ring.first());
    return new Hop(
        link, hops(size, wide), addressOf(next, link, holders.ipv6), tail, onward, wide, drops);
  }

  /**
   * Returns enough hops for a ring of all nodes, because others may join before this node hears of
   * them ({@code RingSimTest.severalNodesMayJoinAtOnce}). Whole rounds bring a packet that nobody
   * knows back to its first node.
   */
  private int hops(int size, boolean wide) {
    int max = Hop.ttlMax(wide) - Hop.TTL_BASE;
    return Math.min(Math.ceilDiv(Math.max(nodes, size), size) * size, max);
  }

  private @Nullable ServiceIp firstOf(Stream<String> names, String link, Holders holders) {
    return names.findFirst().map(peer -> addressOf(peer, link, holders.ipv6)).orElse(null);
  }

  private @Nullable ServiceIp addressOf(String peer, String link, boolean ipv6) {
    return peers.reportOf(peer).addressOn(cards.getOrDefault(link, List.of()), ipv6);
  }
}
