package dev.starling.core.ownership.spread;

import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.placement.Allotment;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The IPs that this node declares as its own under the even spread, and those for which it stands
 * by.
 *
 * <p>Generations are a Lamport clock: a node that takes an IP declares it with a higher one than
 * any that it has seen, and so wins it. An IP stays in the allotment until another owner has
 * declared it. Suppose that the whole network fails, and n1 stops serving. If it dropped its IPs
 * then, they would all be dealt out afresh when the network returns. SpreadSimTest shows that the
 * owners outlast such an outage.
 */
final class LocalAllotment {
  /** A node that takes an IP is its owner after the wait for acknowledgements, at the latest. */
  private static final long TAKE_NANOS = 2 * Delays.GAIN_NANOS;

  private final String node;
  private final Map<ServiceIp, Integer> generations = new HashMap<>();
  private final Set<ServiceIp> taking = new HashSet<>();

  /** When each lost IP leaves the allotment. */
  private final Map<ServiceIp, Long> leavingNanos = new HashMap<>();

  private Set<ServiceIp> standby = new HashSet<>();
  private long takenNanos = Instants.NEVER;
  private long leaveNanos = Instants.NEVER;
  private int clock = Allotment.FIRST;

  LocalAllotment(String node) {
    this.node = node;
  }

  /** Advances the clock past a peer's allotment. */
  void observe(Allotment peer) {
    for (int generation : peer.generations().values()) {
      clock = Math.max(clock, generation);
    }
  }

  private int nextGeneration() {
    return Math.min(clock, Integer.MAX_VALUE - 1) + 1;
  }

  /** Adds the IPs that an election has given to this node. */
  void elected(Map<ServiceIp, String> owners) {
    int generation = nextGeneration();
    owners.forEach(
        (ip, owner) -> {
          if (owner.equals(node)) {
            taking.remove(ip);
            if (leavingNanos.remove(ip) != null) {
              generations.remove(ip);
            }
            standby.remove(ip);
            clock = Math.max(clock, generations.computeIfAbsent(ip, _ -> generation));
          }
        });
  }

  /** Adds an IP of this node's previous speaker. */
  void inherit(ServiceIp ip) {
    generations.putIfAbsent(ip, clock);
  }

  void take(List<Unit> units, long nowNanos) {
    if (!units.isEmpty()) {
      clock = nextGeneration();
      takenNanos = nowNanos + TAKE_NANOS;
    }
    for (Unit unit : units) {
      generations.put(unit.ip(), clock);
      taking.add(unit.ip());
      leavingNanos.remove(unit.ip());
    }
  }

  /** Gives up all IPs once the peers have withdrawn their standbys. */
  void leaveAll(long nowNanos) {
    generations.keySet().forEach(ip -> leavingNanos.putIfAbsent(ip, nowNanos + TAKE_NANOS));
  }

  void standBy(List<Unit> units) {
    standby = units.stream().map(Unit::ip).collect(Collectors.toCollection(HashSet::new));
  }

  void retain(Set<ServiceIp> planned) {
    generations.keySet().retainAll(planned);
    taking.retainAll(planned);
    leavingNanos.keySet().retainAll(planned);
    standby.retainAll(planned);
  }

  /** Gives up the IPs that another owner has declared, and returns them. */
  List<ServiceIp> release(OwnerTable table, Standings standings, boolean settled, long nowNanos) {
    if (taking.isEmpty() || Instants.hasCome(takenNanos, nowNanos)) {
      taking.clear();
      takenNanos = Instants.NEVER;
    }
    List<ServiceIp> lost = new ArrayList<>();
    for (ServiceIp ip : generations.keySet()) {
      if (!taking.contains(ip) && hasOtherOwner(ip, table, standings)) {
        lost.add(ip);
        // A standby that has not yet heard of the new owner would claim an undeclared IP.
        // After a merge, though, the side that settles again must not outbid the other.
        leavingNanos.merge(ip, settled ? nowNanos + TAKE_NANOS : nowNanos, Instants::earlier);
      }
    }
    generations
        .keySet()
        .removeIf(ip -> Instants.hasCome(leavingNanos.getOrDefault(ip, Instants.NEVER), nowNanos));
    leavingNanos.keySet().retainAll(generations.keySet());
    leaveNanos = leavingNanos.values().stream().reduce(Instants.NEVER, Instants::earlier);
    return lost;
  }

  /* An IP that the owner's file lacks has no owner, but counts for its companions. */
  private boolean hasOtherOwner(ServiceIp ip, OwnerTable table, Standings standings) {
    ServiceIp owned =
        table.owners().containsKey(ip)
            ? ip
            : standings.together(ip).stream()
                .filter(each -> table.owners().containsKey(each))
                .findFirst()
                .orElse(ip);
    String owner = table.owners().getOrDefault(owned, node);
    return !owner.equals(node) && standings.allotment(owner).has(owned);
  }

  Allotment allotment() {
    SortedMap<ServiceIp, Integer> all = new TreeMap<>(generations);
    standby.forEach(ip -> all.putIfAbsent(ip, Allotment.STANDBY));
    return new Allotment(all);
  }

  long deadlineNanos() {
    return Instants.earlier(takenNanos, leaveNanos);
  }
}
