package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when to delete the status objects of a node that has left the view. Such a deletion is
 * called a <i>sweep</i>.
 *
 * <p>n3 loses power, and n2 takes over its Services. Each speaker deletes only its own objects, and
 * Kubernetes keeps n3's as long as its Pod exists. {@code kubectl} would thus show two owners for
 * each of those Services. So the leader n1 sweeps n3's objects after 15 s, unless n3 is back by
 * then.
 *
 * <p><b>A partition.</b> n3 may be alive, cut off from n1 but not from the API server. It then
 * writes its objects again, and the two would undo each other's writes forever. So an object that
 * reappears gets ten minutes, and twice as long each further time ({@code
 * RegistrarSimTest#halvesOfASplitThatBothReachTheServerDoNotFight}).
 *
 * <p><b>A leader without the API server.</b> If none of n3's objects is deleted for five more
 * minutes, the other members sweep as the leader's backup, 10 s apart ({@code
 * RegistrarTest#othersRemoveWhatTheDeadHaveLeftIfTheLeaderDoesNot}).
 */
final class Orphans {
  private static final long FIRST_WAIT_MILLIS = 15_000;
  private static final long NEXT_WAIT_MILLIS = 600_000;
  private static final long WAIT_MILLIS_MAX = 86_400_000;
  private static final long BACKUP_MILLIS = 300_000;
  private static final long BACKUP_STEP_MILLIS = 10_000;
  private static final int NODES_MAX = 10_000;

  private final String self;

  private final SortedMap<String, Absence> absences = new TreeMap<>();

  /** The node label of each object that this speaker is to delete, by the object's UID. */
  private final Map<String, String> marked = new HashMap<>();

  private SortedSet<String> memberLabels = new TreeSet<>();
  private boolean viewKnown;
  private boolean leader;
  private long backupDelayMillis;

  /**
   * A node that is not in the view and has left status objects.
   *
   * @param nextNanos when the leader deletes the objects; {@link Instants#NEVER} after a sweep
   * @param deletionSeen whether one of the objects was deleted, so that no other member needs to
   *     sweep in place of the leader
   */
  private record Absence(long sinceNanos, int sweeps, long nextNanos, boolean deletionSeen) {
    private Absence next(int swept, long nanos) {
      return new Absence(sinceNanos, swept, nanos, deletionSeen);
    }
  }

  /** A node whose objects are now due for deletion. */
  record Sweep(String nodeLabel, long absentMillis) {}

  Orphans(String self) {
    this.self = self;
  }

  /** Records the view, and cancels the deletions for nodes that are back in it. */
  void members(Members members) {
    SortedSet<String> labels = new TreeSet<>();
    members.nodes().forEach(node -> labels.add(StatusNames.label(node)));
    memberLabels = labels;
    if (leader && !members.leader()) {
      marked.clear();
    }
    leader = members.leader();
    int position = members.nodes().headSet(self).size();
    backupDelayMillis = BACKUP_MILLIS + position * BACKUP_STEP_MILLIS;
    viewKnown = true;
    absences.keySet().removeAll(labels);
    marked.values().removeAll(labels);
  }

  /** Schedules a sweep if a speaker outside the view wrote the object and none is scheduled. */
  void observe(SeenStatus status, long nowNanos) {
    String label = status.nodeLabel();
    if (!viewKnown
        || !status.isOurs()
        || memberLabels.contains(label)
        || marked.containsKey(status.uid())) {
      return;
    }
    Absence absence = absences.get(label);
    if (absence == null && absences.size() < NODES_MAX) {
      long next = Instants.after(nowNanos, FIRST_WAIT_MILLIS);
      absences.put(label, new Absence(nowNanos, /* sweeps= */ 0, next, /* deletionSeen= */ false));
    } else if (absence != null && absence.nextNanos() == Instants.NEVER) {
      long wait = Instants.doubled(NEXT_WAIT_MILLIS, absence.sweeps() - 1, WAIT_MILLIS_MAX);
      absences.put(label, absence.next(absence.sweeps(), Instants.after(nowNanos, wait)));
    }
  }

  /**
   * Returns the nodes that have been out of the view long enough for their status objects to be
   * deleted now. The caller must {@link #mark} those objects for deletion.
   */
  List<Sweep> sweep(long nowNanos) {
    List<Sweep> sweeps = new ArrayList<>();
    absences.replaceAll(
        (label, absence) -> {
          if (!Instants.hasCome(sweepNanos(absence), nowNanos)) {
            return absence;
          }
          sweeps.add(new Sweep(label, Instants.millisBetween(absence.sinceNanos(), nowNanos)));
          return absence.next(absence.sweeps() + 1, Instants.NEVER);
        });
    return sweeps;
  }

  /** Returns when this speaker deletes the node's objects, as the leader or as a backup. */
  private long sweepNanos(Absence absence) {
    if (leader || absence.nextNanos() == Instants.NEVER) {
      return absence.nextNanos();
    }
    return absence.deletionSeen()
        ? Instants.NEVER
        : Instants.after(absence.nextNanos(), backupDelayMillis);
  }

  /**
   * Handles a deletion that the API server did not accept. A speaker that sweeps in place of the
   * leader cancels its deletions and restarts its delay. Otherwise all members would send their
   * deletions together when the API server returns.
   *
   * @return whether this speaker has cancelled its deletions for the node
   */
  boolean cancelIfBackup(String nodeLabel, long nowNanos) {
    if (leader || !marked.values().removeIf(nodeLabel::equals)) {
      return false;
    }
    absences.computeIfPresent(nodeLabel, (_, a) -> a.next(a.sweeps() - 1, nowNanos));
    return true;
  }

  /** Marks the object for deletion by this speaker. */
  void mark(SeenStatus status) {
    marked.put(status.uid(), status.nodeLabel());
  }

  void unmark(String uid) {
    marked.remove(uid);
  }

  /** Records that an object was deleted. Its node's objects are then left to the leader. */
  void deleted(SeenStatus status) {
    unmark(status.uid());
    absences.computeIfPresent(
        status.nodeLabel(),
        (_, a) -> new Absence(a.sinceNanos(), a.sweeps(), a.nextNanos(), /* deletionSeen= */ true));
  }

  boolean isMarked(SeenStatus status) {
    return marked.containsKey(status.uid());
  }

  /** Returns the time of the next sweep, or {@link Instants#NEVER}. */
  long dueNanos() {
    long due = Instants.NEVER;
    for (Absence absence : absences.values()) {
      due = Instants.earlier(due, sweepNanos(absence));
    }
    return due;
  }
}
