package dev.starling.kube.deadnode.marks.rules;

import dev.starling.core.step.time.Instants;
import dev.starling.kube.deadnode.hosts.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The marks on one node's Pods, and the pause after its kubelet has taken one back. A mark sets a
 * Pod to not ready, because its node seems dead.
 *
 * <p>If a marked Pod of n3 is ready again, n3's kubelet lives and the mark was false. n3 then gets
 * no mark for five minutes, or a flapping link would keep taking its Pods out of service. Two
 * things look the same and must not start that pause, in which a real death gets no mark:
 *
 * <ul>
 *   <li>The EndpointSlices lag, and still show the Pod as ready from before the mark. So "ready"
 *       counts only after a slice has shown the mark, or after the longest expected lag ({@code
 *       MarkerTest#aSlowControllerIsNotTakenForAKubelet}).
 *   <li>n3 was really dead, and has rebooted. A new speaker process suggests that ({@code
 *       MarkerTest#aRebootStartsNoPauseEvenIfThePodsAreBackFirst}).
 * </ul>
 */
final class MarkedNode {
  static final int PAUSE_MILLIS = 300_000;

  /** The most marks that are tracked. Further Pods are still marked. */
  static final int MARKS_MAX = 500;

  /** The most that the EndpointSlice controller is expected to lag while the node is absent. */
  private static final long LAG_MAX_MILLIS = 60_000;

  /** The expected lag once the node is back. An underestimate only pauses its marking. */
  private static final long LAG_MILLIS = 2_000;

  /** A living kubelet takes its marks back within 10 s. */
  private static final long RECENT_MILLIS = 15_000;

  private enum Stage {
    /** The write got no answer. */
    UNCERTAIN,
    WRITTEN,
    /** A slice has shown the Pod as not ready. */
    SEEN
  }

  private record Mark(Stage stage, long nanos) {}

  private final String node;
  private final Map<PodRef, Mark> marks = new LinkedHashMap<>();
  private final Timer pause = new Timer();
  private final Timer recent = new Timer();
  private boolean returned;
  private boolean rebooted;

  MarkedNode(String node) {
    this.node = node;
  }

  /** Copies another member's record. A pause is never shortened. */
  void copy(NodeMarks shared, long nowNanos) {
    marks.keySet().retainAll(new HashSet<>(shared.pods()));
    shared.pods().stream()
        .filter(pod -> !has(pod))
        .forEach(pod -> add(pod, /* certain= */ true, nowNanos));
    if (shared.pauseMillis() > pause.remainingMillis(nowNanos)) {
      pause.start(nowNanos, Math.min(shared.pauseMillis(), PAUSE_MILLIS));
    }
  }

  NodeMarks toShare(long nowNanos) {
    List<PodRef> pods = marks.keySet().stream().filter(this::has).toList();
    return new NodeMarks(node, (int) pause.remainingMillis(nowNanos), pods);
  }

  void add(PodRef pod, boolean certain, long nowNanos) {
    returned &= !marks.isEmpty();
    rebooted &= !marks.isEmpty();
    recent.start(nowNanos, RECENT_MILLIS);
    if (marks.size() < MARKS_MAX || marks.containsKey(pod)) {
      marks.put(pod, new Mark(certain ? Stage.WRITTEN : Stage.UNCERTAIN, nowNanos));
    }
  }

  boolean has(PodRef pod) {
    Mark mark = marks.get(pod);
    return mark != null && mark.stage() != Stage.UNCERTAIN;
  }

  Set<PodRef> pods() {
    return marks.keySet();
  }

  boolean isPaused(long nowNanos) {
    return pause.isRunning(nowNanos);
  }

  /** Whether lagging slices may show Pods as ready that are still marked. */
  boolean isRecent(long nowNanos) {
    return recent.isRunning(nowNanos);
  }

  /** Cancels the pause: a new speaker suggests a reboot, so the marks were right. */
  void speakerIsNew() {
    rebooted = true;
    pause.stop();
  }

  void speakerIsBack(long nowNanos) {
    returned = true;
    if (!marks.isEmpty()) {
      recent.start(nowNanos, RECENT_MILLIS);
    }
  }

  /** Updates the marks from a list of slices, and returns the Pods that are ready again. */
  List<PodRef> follow(MarkerInput.Listed listed, long nowNanos) {
    Map<PodRef, Boolean> readiness = new HashMap<>();
    for (Slice slice : listed.slices()) {
      for (Slice.Endpoint endpoint : slice.endpoints()) {
        PodRef pod = endpoint.pod();
        if (pod != null && marks.containsKey(pod)) {
          // The slices of one Pod change one after the other.
          readiness.merge(pod, endpoint.ready(), Boolean::logicalAnd);
        }
      }
    }
    List<PodRef> takenBack = new ArrayList<>();
    for (Map.Entry<PodRef, Mark> entry : new LinkedHashMap<>(marks).entrySet()) {
      PodRef pod = entry.getKey();
      Mark mark = entry.getValue();
      long age = Instants.millisBetween(mark.nanos(), listed.request().sentNanos());
      Boolean ready = readiness.get(pod);
      if (age <= 0 || !listed.request().covers(pod.namespace())) {
        continue;
      }
      if (ready == null) {
        marks.remove(pod);
      } else if (!ready) {
        marks.put(pod, new Mark(Stage.SEEN, mark.stage() == Stage.SEEN ? mark.nanos() : nowNanos));
      } else if (mark.stage() == Stage.SEEN || age >= (returned ? LAG_MILLIS : LAG_MAX_MILLIS)) {
        if (has(pod)) {
          takenBack.add(pod);
          pause.start(nowNanos, rebooted ? 0 : PAUSE_MILLIS);
        }
        marks.remove(pod);
      }
    }
    return takenBack;
  }
}
