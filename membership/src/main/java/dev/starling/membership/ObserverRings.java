package dev.starling.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Assigns up to K observers to each member. The members form K / 2 pseudo-random rings, in which
 * neighbours observe each other; that takes half the datagrams of one-way observation. An odd K
 * adds a one-way ring. Every member computes the same rings from the view, so no message is needed.
 * With K + 1 members or fewer, each observes all others.
 */
public final class ObserverRings {
  private static final long GOLDEN = 0x9E3779B97F4A7C15L;

  private ObserverRings() {}

  /** Returns the observers of each member; {@code observers} is the most that one member gets. */
  public static SortedMap<MemberId, SortedSet<MemberId>> of(List<MemberId> members, int observers) {
    SortedMap<MemberId, SortedSet<MemberId>> result = new TreeMap<>();
    members.forEach(member -> result.put(member, new TreeSet<>()));
    if (members.size() - 1 <= observers) {
      result.forEach((subject, observing) -> observing.addAll(without(members, subject)));
      return result;
    }
    for (int ring = 0; 2 * ring < observers; ring++) {
      List<MemberId> order = order(members, ring);
      for (int i = 0; i < order.size(); i++) {
        MemberId one = order.get(i);
        MemberId next = order.get((i + 1) % order.size());
        result.getOrDefault(next, new TreeSet<>()).add(one);
        if (2 * ring + 1 < observers) {
          result.getOrDefault(one, new TreeSet<>()).add(next);
        }
      }
    }
    return result;
  }

  /** How many of {@code observers} must alert before a member is suspected: more than half. */
  public static int quorum(int observers) {
    return observers / 2 + 1;
  }

  private static List<MemberId> without(List<MemberId> members, MemberId one) {
    return members.stream().filter(member -> !member.equals(one)).toList();
  }

  private static List<MemberId> order(List<MemberId> members, int ring) {
    List<MemberId> order = new ArrayList<>(members);
    order.sort(
        Comparator.comparingLong((MemberId member) -> position(member, ring))
            .thenComparing(Comparator.naturalOrder()));
    return order;
  }

  private static long position(MemberId member, int ring) {
    return mix(mix(member.node() + ring * GOLDEN) ^ member.incarnation());
  }

  /** The finaliser of MurmurHash3: every input bit moves every output bit with even chance. */
  public static long mix(long x) {
    long y = x;
    y = (y ^ (y >>> 33)) * 0xFF51AFD7ED558CCDL;
    y = (y ^ (y >>> 33)) * 0xC4CEB9FE1A85EC53L;
    return y ^ (y >>> 33);
  }
}
