package dev.starling.speaker.kube.writes;

import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds status objects whose node has left the view. The leader deletes them after a delay. An
 * object that reappears proves that its node is alive in another partition, so the next delay is
 * much longer and the two sides do not fight.
 *
 * <p>The leader may not reach the API server. If a dead node's objects stay much longer, the other
 * members step in one after another.
 */
final class Orphans {
  private static final long FIRST_WAIT_MILLIS = 15_000;
  private static final long NEXT_WAIT_MILLIS = 600_000;
  private static final long WAIT_MILLIS_MAX = 86_400_000;
  private static final long STAND_IN_MILLIS = 300_000;
  private static final long STAND_IN_STEP_MILLIS = 10_000;
  private static final int NODES_MAX = 10_000;

  private final String self;

  private final SortedMap<String, Absence> absences = new TreeMap<>();
  private final Map<String, String> doomed = new HashMap<>();
  private SortedSet<String> living = new TreeSet<>();
  private boolean viewKnown;
  private boolean leader;
  private long standInMillis;

  /**
   * How long a node has been gone, with objects left.
   *
   * @param nextNanos when the leader removes them
   * @param tended whether one of them has gone, so that somebody does the leader's work
   */
  private record Absence(long sinceNanos, int sweeps, long nextNanos, boolean tended) {
    private Absence next(int swept, long nanos) {
      return new Absence(sinceNanos, swept, nanos, tended);
    }
  }

  /** A node whose objects go now, and since when it has been gone. */
  record Sweep(String nodeLabel, long absentMillis) {}

  Orphans(String self) {
    this.self = self;
  }

  /** Learns who lives. */
  void members(Members members) {
    SortedSet<String> labels = new TreeSet<>();
    members.nodes().forEach(node -> labels.add(StatusNames.label(node)));
    living = labels;
    if (leader && !members.leader()) {
      doomed.clear();
    }
    leader = members.leader();
    int before = members.nodes().headSet(self).size();
    standInMillis = STAND_IN_MILLIS + before * STAND_IN_STEP_MILLIS;
    viewKnown = true;
    absences.keySet().removeAll(labels);
    doomed.values().removeAll(labels);
  }

  /** There is an object of that node that is not doomed. */
  void notice(SeenStatus status, long nowNanos) {
    String label = status.nodeLabel();
    if (!viewKnown
        || !status.isOurs()
        || living.contains(label)
        || doomed.containsKey(status.uid())) {
      return;
    }
    Absence absence = absences.get(label);
    if (absence == null && absences.size() < NODES_MAX) {
      long next = Instants.after(nowNanos, FIRST_WAIT_MILLIS);
      absences.put(label, new Absence(nowNanos, 0, next, false));
    } else if (absence != null && absence.nextNanos() == Instants.NEVER) {
      long wait = Instants.doubled(NEXT_WAIT_MILLIS, absence.sweeps() - 1, WAIT_MILLIS_MAX);
      absences.put(label, absence.next(absence.sweeps(), Instants.after(nowNanos, wait)));
    }
  }

  /** The nodes whose turn it is. Whatever of theirs is there now is to be {@link #doom}ed. */
  List<Sweep> sweep(long nowNanos) {
    List<Sweep> sweeps = new ArrayList<>();
    absences.replaceAll(
        (label, absence) -> {
          if (!Instants.hasCome(turnNanos(absence), nowNanos)) {
            return absence;
          }
          sweeps.add(new Sweep(label, Instants.millisBetween(absence.sinceNanos(), nowNanos)));
          return absence.next(absence.sweeps() + 1, Instants.NEVER);
        });
    return sweeps;
  }

  /** When it is this speaker's turn to remove what is left. */
  private long turnNanos(Absence absence) {
    if (leader || absence.nextNanos() == Instants.NEVER) {
      return absence.nextNanos();
    }
    return absence.tended() ? Instants.NEVER : Instants.after(absence.nextNanos(), standInMillis);
  }

  /**
   * The API server does not take what this speaker removes. Who only stands in is no better off
   * than the leader, then, and waits anew, so that not all of them come when it is back.
   *
   * @return whether it does not remove them any more
   */
  boolean resign(String nodeLabel, long nowNanos) {
    if (leader || !doomed.values().removeIf(nodeLabel::equals)) {
      return false;
    }
    absences.computeIfPresent(nodeLabel, (_, a) -> a.next(a.sweeps() - 1, nowNanos));
    return true;
  }

  /** The object is to go. */
  void doom(SeenStatus status) {
    doomed.put(status.uid(), status.nodeLabel());
  }

  /** The object has gone. */
  void forget(String uid) {
    doomed.remove(uid);
  }

  /** The object was there, and has gone. */
  void gone(SeenStatus status) {
    forget(status.uid());
    absences.computeIfPresent(
        status.nodeLabel(), (_, a) -> new Absence(a.sinceNanos(), a.sweeps(), a.nextNanos(), true));
  }

  /** Whether this speaker is to remove the object. */
  boolean isDoomed(SeenStatus status) {
    return doomed.containsKey(status.uid());
  }

  /** When the next node's turn comes. */
  long dueNanos() {
    long due = Instants.NEVER;
    for (Absence absence : absences.values()) {
      due = Instants.earlier(due, turnNanos(absence));
    }
    return due;
  }
}
