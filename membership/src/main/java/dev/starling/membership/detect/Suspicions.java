package dev.starling.membership.detect;

import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The current suspicions. The membership protocol drops suspicions during a merge, so each is
 * repeated once in every timeout. One that rests on alerts ends with them. The others expire if no
 * view follows.
 */
final class Suspicions {
  /** What a suspicion rests on. */
  enum Ground {
    /** More than half of the member's observers alert, or are unreachable together with it. */
    ALERTS(Integer.MAX_VALUE),
    /** The member did not reply after a crash hint. */
    CRASH(5),
    /** The member owes a view as coordinator, but neither it nor its observers reply. */
    NO_VIEW(300);

    /** After this many timeouts without a view, the suspicion expires. */
    private final int timeouts;

    Ground(int timeouts) {
      this.timeouts = timeouts;
    }
  }

  private static final int BATCH_MAX = 64;
  private static final int BATCH_TIMEOUTS = 3;

  private record Suspicion(Ground ground, boolean silent, long sinceNanos, long repeatedNanos) {}

  private final DetectorSettings settings;
  private final SortedMap<MemberId, Suspicion> current = new TreeMap<>();

  Suspicions(DetectorSettings settings) {
    this.settings = settings;
  }

  /** Returns whether the suspicion is new. An existing one keeps its ground. */
  boolean add(MemberId member, Ground ground, boolean silent, long nowNanos) {
    return current.putIfAbsent(member, new Suspicion(ground, silent, nowNanos, nowNanos)) == null;
  }

  /** Returns whether {@code member} was suspected. */
  boolean remove(MemberId member) {
    return current.remove(member) != null;
  }

  void retain(Collection<MemberId> members) {
    current.keySet().retainAll(members);
  }

  boolean contains(MemberId member) {
    return current.containsKey(member);
  }

  boolean isEmpty() {
    return current.isEmpty();
  }

  List<MemberId> members() {
    return current.isEmpty() ? List.of() : List.copyOf(current.keySet());
  }

  /** The age of the oldest suspicion in whole timeouts, or 0 if there is none. */
  long overdueTimeouts(long nowNanos) {
    if (current.isEmpty()) {
      return 0;
    }
    return current.values().stream()
        .mapToLong(suspicion -> (nowNanos - suspicion.sinceNanos()) / settings.timeoutNanos())
        .max()
        .orElse(0);
  }

  /** See {@link DetectorEffect.Suspect#silent}. */
  boolean isSilent(MemberId member) {
    Suspicion suspicion = current.get(member);
    return suspicion != null && suspicion.silent();
  }

  /**
   * Returns the members suspected for {@link Ground#NO_VIEW} that are probed now, so that they can
   * refute it. If there are too many, the batch changes every three timeouts.
   */
  List<MemberId> someWithoutView(long nowNanos) {
    List<MemberId> all = current.keySet().stream().filter(member -> isWithoutView(member)).toList();
    if (all.size() <= BATCH_MAX) {
      return all;
    }
    long turn = Math.floorDiv(nowNanos, BATCH_TIMEOUTS * settings.timeoutNanos());
    int first = Math.floorMod(turn * BATCH_MAX, all.size());
    List<MemberId> some = new ArrayList<>();
    for (int i = 0; i < BATCH_MAX; i++) {
      some.add(all.get((first + i) % all.size()));
    }
    return some;
  }

  private boolean isWithoutView(MemberId member) {
    Suspicion suspicion = current.get(member);
    return suspicion != null && suspicion.ground() == Ground.NO_VIEW;
  }

  /** Ends a suspicion that rests on {@link Ground#NO_VIEW}, and returns whether there was one. */
  boolean removeIfWithoutView(MemberId member) {
    return isWithoutView(member) && remove(member);
  }

  boolean restsOnAlerts(MemberId member) {
    Suspicion suspicion = current.get(member);
    return suspicion != null && suspicion.ground() == Ground.ALERTS;
  }

  boolean hasExpired(MemberId member, long nowNanos) {
    Suspicion suspicion = current.get(member);
    return suspicion != null
        && (nowNanos - suspicion.sinceNanos()) / settings.timeoutNanos()
            >= suspicion.ground().timeouts;
  }

  /** Returns true once in each timeout, when the suspicion is to be repeated. */
  boolean takeRepetition(MemberId member, long nowNanos) {
    Suspicion suspicion = current.get(member);
    if (suspicion == null || nowNanos - suspicion.repeatedNanos() < settings.timeoutNanos()) {
      return false;
    }
    current.put(
        member,
        new Suspicion(suspicion.ground(), suspicion.silent(), suspicion.sinceNanos(), nowNanos));
    return true;
  }
}
