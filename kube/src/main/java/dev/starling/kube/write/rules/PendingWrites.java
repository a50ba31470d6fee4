package dev.starling.kube.write.rules;

import dev.starling.core.step.time.Instants;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The queue of writes to the API server, with at most one write for each object.
 *
 * <p>Suppose that a Service moves to n1, away and back while the API server is down. A plain queue
 * would grow with each move, and n1 would replay that history when the server returns. Here a write
 * replaces the pending one with the same {@link Write#key}, so only the latest state is sent. It
 * keeps the earlier of the two due times, or an object that keeps changing would never be written.
 * A failed write does not return over a newer one.
 *
 * <p>Each write that is dropped is counted for the metrics. {@code PendingWritesTest} has the
 * cases.
 */
final class PendingWrites {
  /** The queue's capacity. Further writes are dropped as {@link WriteDropReason#QUEUE_FULL}. */
  static final int WRITES_MAX = 100_000;

  private static final Comparator<Entry> ORDER =
      ((Comparator<Entry>) (one, other) -> Long.signum(one.dueNanos - other.dueNanos))
          .thenComparingLong(Entry::number);

  private final int writesMax;
  private final Map<WriteKind, TreeSet<Entry>> byTime = new EnumMap<>(WriteKind.class);
  private final Map<String, Entry> byKey = new HashMap<>();
  private final SortedMap<WriteDropReason, Long> dropped = new TreeMap<>();
  private long number;

  /** A pending write. {@code number} orders the writes that are due at the same time. */
  record Entry(Write write, long dueNanos, int attempts, long number) {}

  PendingWrites(int writesMax) {
    this.writesMax = writesMax;
    for (WriteKind kind : WriteKind.values()) {
      byTime.put(kind, new TreeSet<>(ORDER));
    }
  }

  int size() {
    return byKey.size();
  }

  /** Returns the number of dropped writes since the start, by reason. */
  SortedMap<WriteDropReason, Long> dropped() {
    return dropped;
  }

  /** Counts a dropped write, and leaves the queue unchanged. */
  void drop(WriteDropReason reason) {
    dropped.merge(reason, 1L, Long::sum);
  }

  /** Returns the pending write with this key, or null. */
  @Nullable Write waiting(String key) {
    Entry entry = byKey.get(key);
    return entry == null ? null : entry.write();
  }

  /** Queues a write. A different pending write with the same key is dropped and counted. */
  void put(Write write, long dueNanos) {
    Write old = waiting(write.key());
    if (old != null && !old.equals(write)) {
      drop(WriteDropReason.REPLACED);
    }
    put(write, dueNanos, 0);
  }

  /** Queues a write that includes the content of the pending one, so that no drop is counted. */
  void putMerged(Write write, long dueNanos) {
    put(write, dueNanos, 0);
  }

  /** Queues a failed write again, unless a newer write with the same key is pending. */
  void putBack(Entry tried, long dueNanos) {
    if (!byKey.containsKey(tried.write().key())) {
      put(tried.write(), dueNanos, tried.attempts() + 1);
    }
  }

  private void put(Write write, long dueNanos, int attempts) {
    Entry old = byKey.get(write.key());
    long due = dueNanos;
    if (old != null) {
      due = Instants.earlier(dueNanos, old.dueNanos());
      if (old.write().equals(write) && due == old.dueNanos()) {
        return;
      }
      remove(old);
    } else if (byKey.size() >= writesMax) {
      drop(WriteDropReason.QUEUE_FULL);
      return;
    }
    Entry entry = new Entry(write, due, attempts, number++);
    byKey.put(write.key(), entry);
    waitingOf(write.kind()).add(entry);
  }

  /** Drops the pending write with this key, if there is one. */
  void cancel(String key, WriteDropReason reason) {
    Entry entry = byKey.get(key);
    if (entry != null) {
      remove(entry);
      drop(reason);
    }
  }

  /** Removes and returns the earliest write of {@code kind} if it is due, otherwise null. */
  @Nullable Entry poll(WriteKind kind, long nowNanos) {
    SortedSet<Entry> waiting = waitingOf(kind);
    if (waiting.isEmpty() || !Instants.hasCome(waiting.first().dueNanos(), nowNanos)) {
      return null;
    }
    Entry entry = waiting.first();
    remove(entry);
    return entry;
  }

  /** Returns when the earliest write of {@code kind} is due, or {@link Instants#NEVER}. */
  long dueNanos(WriteKind kind) {
    SortedSet<Entry> waiting = waitingOf(kind);
    return waiting.isEmpty() ? Instants.NEVER : waiting.first().dueNanos();
  }

  private void remove(Entry entry) {
    byKey.remove(entry.write().key());
    waitingOf(entry.write().kind()).remove(entry);
  }

  private SortedSet<Entry> waitingOf(WriteKind kind) {
    return Objects.requireNonNull(byTime.get(kind));
  }
}
