package dev.starling.kube.deadnode.marks.rules;

import dev.starling.kube.deadnode.hosts.Timer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Follows the marks, which set a dead node's Pods to not ready, until those Pods are ready again or
 * gone.
 *
 * <p>The leader n1 marks n3's Pods, but n3 was only cut off for a moment, and its kubelet sets them
 * to ready again. The ledger polls the EndpointSlices, sees that, and gives n3 no mark for five
 * minutes. Otherwise a flapping link would take n3's healthy Pods out of service again and again.
 * It also keeps a Pod from being marked twice, and shows a mark that outlasts its node's return.
 *
 * <p>n1 may die meanwhile. So the speaker that wrote a mark shares its record with the members
 * every 10 s, and the leader adopts a record that has not been renewed for 25 s. Without that, the
 * next leader would forget the marks and the pause.
 *
 * <p>{@code MarkerTest#aMarkThatIsTakenBackPausesItsNodeForFiveMinutesEvenUnderANewLeader} shows
 * both.
 */
final class MarkLedger {
  private static final long SHARE_MILLIS = 10_000;
  private static final long SHARE_DELAY_MILLIS = 200;
  private static final long ORPHAN_MILLIS = 25_000;

  /** The slices are read often for this long after a mark or a node's return. */
  private static final long ALERT_MILLIS = 120_000;

  private static final long POLL_MILLIS = 2_000;
  private static final long SLOW_POLL_MILLIS = 20_000;
  private static final int NODES_MAX = 1_000;

  private static final class Entry {
    private final MarkedNode marks;
    private final Timer shared = new Timer();
    private final Timer renewed = new Timer();
    private final Timer kept = new Timer();

    /** Whether this speaker follows the marks. Otherwise it has only a copy of the record. */
    private boolean own;

    Entry(String node) {
      marks = new MarkedNode(node);
    }
  }

  private final SortedMap<String, Entry> entries = new TreeMap<>();
  private final Timer alert = new Timer();
  private final Timer pollPause = new Timer();
  private boolean polling;
  private long takenBack;

  void add(Action.Mark mark, boolean certain, long nowNanos) {
    Entry entry = entries.computeIfAbsent(mark.node(), Entry::new);
    entry.own = true;
    entry.marks.add(mark.pod(), certain, nowNanos);
    entry.shared.start(nowNanos, SHARE_DELAY_MILLIS);
    watchClosely(nowNanos);
  }

  void shared(NodeMarks marks, long nowNanos) {
    if (entries.size() >= NODES_MAX && !entries.containsKey(marks.node())) {
      return;
    }
    Entry entry = entries.computeIfAbsent(marks.node(), Entry::new);
    if (entry.own && !entry.marks.pods().isEmpty()) {
      // Both speakers track marks on this node, so keep the local marks and copy only the pause.
      List<PodRef> own = List.copyOf(entry.marks.pods());
      entry.marks.copy(new NodeMarks(marks.node(), marks.pauseMillis(), own), nowNanos);
      return;
    }
    entry.own = false;
    entry.marks.copy(marks, nowNanos);
    entry.renewed.start(nowNanos, ORPHAN_MILLIS);
    entry.kept.start(nowNanos, MarkedNode.PAUSE_MILLIS);
  }

  void joined(String node, long nowNanos) {
    // The new member knows no mark and no pause, and a merge may have made it the leader.
    entries.values().forEach(each -> each.shared.start(nowNanos, SHARE_DELAY_MILLIS));
    Entry entry = entries.get(node);
    if (entry != null) {
      entry.marks.speakerIsBack(nowNanos);
      watchClosely(nowNanos);
    }
  }

  void restarted(String node) {
    Optional.ofNullable(entries.get(node)).ifPresent(it -> it.marks.speakerIsNew());
  }

  private void watchClosely(long nowNanos) {
    alert.start(nowNanos, ALERT_MILLIS);
    pollPause.start(nowNanos, POLL_MILLIS);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean isMarked(String node, PodRef pod) {
    Entry entry = entries.get(node);
    return entry != null && entry.marks.has(pod);
  }

  boolean isPaused(String node, long nowNanos) {
    Entry entry = entries.get(node);
    return entry != null && entry.marks.isPaused(nowNanos);
  }

  Set<String> recentlyMarked(long nowNanos) {
    return entries.entrySet().stream()
        .filter(each -> each.getValue().marks.isRecent(nowNanos))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Ends a poll, whatever its result. */
  void polled(long nowNanos) {
    polling = false;
    pollPause.start(nowNanos, alert.isRunning(nowNanos) ? POLL_MILLIS : SLOW_POLL_MILLIS);
  }

  void follow(MarkerInput.Listed listed, long nowNanos, MarkerOutbox out) {
    for (String node : new TreeSet<>(listed.request().nodes())) {
      Entry entry = entries.get(node);
      if (entry == null) {
        continue;
      }
      int before = entry.marks.pods().size();
      for (PodRef pod : entry.marks.follow(listed, nowNanos)) {
        takenBack++;
        String pause = "; " + node + " gets no mark for five minutes, unless it has rebooted";
        String text = "Pod " + pod + " is ready again" + (isPaused(node, nowNanos) ? pause : "");
        out.info("dead-node-mark-taken-back", node, text);
        out.add(new Action.PodEvent(pod, /* warning= */ false, "DeadNodeMarkTakenBack", text));
      }
      if (entry.marks.pods().size() != before) {
        entry.own = true;
        entry.shared.stop();
      }
    }
  }

  /** Shares own records, adopts orphaned ones, drops expired ones, and polls the slices. */
  void advance(boolean leads, long nowNanos, MarkerOutbox out) {
    Set<String> nodes = new TreeSet<>();
    Set<String> namespaces = new TreeSet<>();
    for (Map.Entry<String, Entry> each : List.copyOf(entries.entrySet())) {
      Entry entry = each.getValue();
      entry.own |= leads && !entry.renewed.isRunning(nowNanos);
      if (entry.own && !entry.shared.isRunning(nowNanos)) {
        entry.shared.start(nowNanos, SHARE_MILLIS);
        out.add(new Action.Share(entry.marks.toShare(nowNanos)));
      }
      if (entry.own && !entry.marks.pods().isEmpty()) {
        nodes.add(each.getKey());
        entry.marks.pods().forEach(pod -> namespaces.add(pod.namespace()));
      }
    }
    entries.values().removeIf(entry -> isOver(entry, nowNanos));
    if (!nodes.isEmpty() && !polling && !pollPause.isRunning(nowNanos)) {
      polling = true;
      out.add(new Action.ListSlices(namespaces, nodes, /* attempt= */ 0, nowNanos));
    }
  }

  private static boolean isOver(Entry entry, long nowNanos) {
    return !entry.marks.isPaused(nowNanos)
        && (entry.marks.pods().isEmpty() || (!entry.own && !entry.kept.isRunning(nowNanos)));
  }

  /** Returns the number of marks that this speaker follows, by node. */
  Map<String, Integer> counts() {
    Map<String, Integer> counts = new TreeMap<>();
    entries.forEach(
        (node, entry) -> {
          int count = (int) entry.marks.pods().stream().filter(entry.marks::has).count();
          if (entry.own && count > 0) {
            counts.put(node, count);
          }
        });
    return counts;
  }

  long takenBack() {
    return takenBack;
  }
}
