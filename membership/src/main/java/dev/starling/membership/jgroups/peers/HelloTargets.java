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
  /** Greeted in each round, one after the other. */
  private static final int IN_TURN = 2;

  /** Beside them, of those who have made the others' views. */
  private static final int MAKERS = 2;

  /** Greeted when all are. */
  private static final int AT_ONCE = 100;

  private final RoundRobin turns = new RoundRobin();
  private final RoundRobin makersTurns = new RoundRobin();

  /** The number of the last view that each node was in. */
  private final Map<Long, Long> lastViews = new HashMap<>();

  private long views;

  /** A view with members on these nodes is in force. */
  public synchronized void viewInstalled(Set<Long> present) {
    views++;
    if (lastViews.size() > Hosts.PEERS_MAX) {
      lastViews.clear();
    }
    present.forEach(node -> lastViews.put(node, views));
  }

  /**
   * Those of a round.
   *
   * @param makers nodes whose speakers have made the views of others that were heard lately. They
   *     have to know of each other, again and again, until a merge has begun
   */
  public Set<Hosts.Host> round(List<Hosts.Host> absent, Set<Long> makers) {
    List<Hosts.Host> makersHosts =
        absent.stream().filter(host -> makers.contains(host.node())).toList();
    Set<Hosts.Host> greeted = new LinkedHashSet<>(makersTurns.next(makersHosts, MAKERS));
    greeted.addAll(turns.next(absent, IN_TURN));
    return greeted;
  }

  /** All; if they are too many those that were members last. */
  public synchronized Set<Hosts.Host> all(List<Hosts.Host> absent) {
    Comparator<Hosts.Host> byLastView =
        Comparator.comparing(host -> lastViews.getOrDefault(host.node(), 0L));
    return new LinkedHashSet<>(
        absent.stream().sorted(byLastView.reversed()).limit(AT_ONCE).toList());
  }
}
