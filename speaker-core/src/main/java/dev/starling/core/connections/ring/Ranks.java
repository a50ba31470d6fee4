package dev.starling.core.connections.ring;

import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's place among the holders of each IP, in the order in which they joined. The oldest has
 * rank 0. A <i>holder</i> is a node that may have connections to the IP.
 *
 * <p>Suppose that an IP has moved from n1 to n2 and on to n3, and that the speakers of n1 and n2
 * then stop. Both hosts still serve connections, but their rules cannot change. A packet that n3
 * does not know must still visit both. So each holder's rule leads to the next older one: n3 to n2,
 * and n2 to n1. A new holder goes to the front of that <i>chain</i>, so no existing rule has to
 * change, and none skips anybody. With an order by name, a newcomer could fall between two such
 * hosts and be skipped, and its connections would be reset. See {@code
 * RingSimTest.speakersMayStopCrashAndRestartInAnyOrder}.
 *
 * <p>A node whose own connections have ended stays in the chain while it links a younger host
 * without a speaker to an older holder. A new speaker keeps its host's place while the peers' rules
 * still enter the chain there. If it went to the front, packets would circle among the younger
 * holders and never reach an older one ({@code sick-link-returns.txt}).
 */
public final class Ranks {
  static final int RANK_MAX = 255;

  /** Whether a holder's speaker can still change its rule. */
  enum Presence {
    PRESENT,
    /** Its speaker is leaving or gone, or has only just returned. */
    AWAY,
    /** It is away, and its host has been dead, so it may have rebooted without its rule. */
    WAS_DEAD
  }

  /** A holder of one IP. One that was dead counts as older than all others, whatever its rank. */
  record Place(String node, int rank, Presence presence) {
    static final Comparator<Place> OLDEST_FIRST =
        Comparator.comparing((Place it) -> it.presence != Presence.WAS_DEAD)
            .thenComparingInt(Place::rank)
            .thenComparing(Place::node);

    boolean away() {
      return presence != Presence.PRESENT;
    }

    boolean isOlderThan(Place other) {
      return OLDEST_FIRST.compare(this, other) < 0;
    }
  }

  private final String node;
  private Map<Integer, Integer> before = Map.of();
  private Set<Integer> declaredBefore = Set.of();
  private Map<Integer, Integer> ranks = new HashMap<>();
  private Set<Integer> declared = new HashSet<>();
  private long tailUntilNanos = Instants.NEVER;

  public Ranks(String node) {
    this.node = node;
  }

  /** Takes over the places of this node's previous speaker. */
  public void inherit(HolderReport previous, long nowNanos) {
    tailUntilNanos = nowNanos + Delays.TAIL_NANOS;
    if (previous.ranks() != null) {
      declared.addAll(previous.draining());
      declared.addAll(previous.serving());
      declared.forEach(key -> ranks.put(key, previous.rank(key)));
    }
  }

  /** Follows the time, and returns when it matters next. */
  public long expire(long nowNanos) {
    tailUntilNanos = Instants.hasCome(tailUntilNanos, nowNanos) ? Instants.NEVER : tailUntilNanos;
    return tailUntilNanos;
  }

  /** Begins a round, which forgets each IP that it does not {@link #place}. */
  void begin() {
    before = ranks;
    declaredBefore = declared;
    ranks = new HashMap<>();
    declared = new HashSet<>();
  }

  /**
   * Returns this node's place, or null if it has none.
   *
   * @param own whether this node serves or drains the IP
   * @param others the other holders, youngest first
   */
  @Nullable Place place(int key, boolean own, List<Place> others) {
    Integer last = own && !declaredBefore.contains(key) ? null : before.get(key);
    if (last == null && !own) {
      return null;
    }
    var was = new Place(node, last == null ? Integer.MAX_VALUE : last, Presence.PRESENT);
    Place elder = null;
    // A tail that lost its place and then went to the front would lead back to the younger holders.
    boolean needed = tailUntilNanos != Instants.NEVER && others.stream().anyMatch(Place::away);
    for (Place other : others) {
      if (other.isOlderThan(was)) {
        elder = other;
        break;
      }
      needed |= other.away();
    }
    // Closing the gaps keeps the order, and keeps the ranks small.
    int rank =
        elder == null || elder.presence == Presence.WAS_DEAD
            ? 0
            : Math.clamp(elder.rank + 1, 0, Math.min(was.rank, RANK_MAX));
    ranks.put(key, rank);
    if (own || (needed && elder != null)) {
      declared.add(key);
    }
    return new Place(node, rank, Presence.PRESENT);
  }

  /**
   * Returns the keys that the peers must count this node a holder of. That includes those for which
   * it only links a host without a speaker to an older holder.
   */
  public Set<Integer> declared() {
    return declared;
  }

  /** Returns the ranks for a {@link HolderReport}. */
  public Map<Integer, Integer> aboveZero() {
    Map<Integer, Integer> found = new HashMap<>(ranks);
    found.entrySet().removeIf(it -> it.getValue() == 0 || !declared.contains(it.getKey()));
    return found;
  }
}
