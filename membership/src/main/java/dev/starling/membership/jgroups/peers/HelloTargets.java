package dev.starling.membership.jgroups.peers;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses which absent hosts get a hello in each round. The kernel queues datagrams to an
 * unresolved neighbour for up to three seconds (RFC 4861, section 10) and charges them to the
 * socket. Ten such hosts in a round fill the socket and block every send, so a round is limited.
 */
public final class HelloTargets {
  /** The number of absent hosts that get a hello in each round, in turn. */
  private static final int IN_TURN = 2;

  /** The number of further hellos in each round, to the creators of other views. */
  private static final int CREATORS = 2;

  /** The most hosts that get a hello at once, through {@link #all}. */
  private static final int AT_ONCE = 100;

  /** The members of a larger view share the hellos of this many, besides their coordinator's. */
  private static final int SENDERS = 4;

  private final RoundRobin turns = new RoundRobin();
  private final RoundRobin creatorTurns = new RoundRobin();

  /** The number of the last view that each node was in. */
  private final Map<Long, Long> lastViews = new HashMap<>();

  private long views;

  /** Records the nodes of a newly installed view. */
  public synchronized void viewInstalled(Set<Long> present) {
    views++;
    if (lastViews.size() > ExpectedHosts.PEERS_MAX) {
      lastViews.clear();
    }
    present.forEach(node -> lastViews.put(node, views));
  }

  /**
   * Returns the hosts that get a hello in this round.
   *
   * @param creators the nodes that have created the views of recently heard outsiders. The creators
   *     must keep hearing each other until a merge has begun
   */
  public Set<ExpectedHosts.Host> round(List<ExpectedHosts.Host> absent, Set<Long> creators) {
    List<ExpectedHosts.Host> creatorHosts =
        absent.stream().filter(host -> creators.contains(host.node())).toList();
    Set<ExpectedHosts.Host> greeted =
        new LinkedHashSet<>(creatorTurns.next(creatorHosts, CREATORS));
    greeted.addAll(turns.next(absent, IN_TURN));
    return greeted;
  }

  /**
   * Returns by how much the rounds are slowed. They never are while one round reaches all absent
   * hosts of a small cluster, where a hello ends a time with two owners.
   *
   * @param slowdown that of {@link Slowdown}
   */
  public static int stretch(int absent, int members, boolean coordinates, int slowdown) {
    int sharing = coordinates ? 1 : Math.ceilDiv(members, SENDERS);
    return absent + members <= Slowdown.SMALL_CLUSTER ? 1 : sharing * slowdown;
  }

  /** Returns the absent hosts up to a limit, the most recent members first. */
  public synchronized Set<ExpectedHosts.Host> all(List<ExpectedHosts.Host> absent) {
    Comparator<ExpectedHosts.Host> byLastView =
        Comparator.comparing(host -> lastViews.getOrDefault(host.node(), 0L));
    return new LinkedHashSet<>(
        absent.stream().sorted(byLastView.reversed()).limit(AT_ONCE).toList());
  }
}
