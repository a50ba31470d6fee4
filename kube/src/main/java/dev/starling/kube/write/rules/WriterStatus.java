package dev.starling.kube.write.rules;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The counters and the state of the writer of status objects, Events and the key. The writer's
 * thread publishes it, and the metrics and the status read it. Failing writes move no IP, so this
 * is where monitoring sees them.
 *
 * @param attempts the attempts since the start, by kind and result, such as {@code status/written}.
 *     The entry {@code writer/ended} is 1 if a bug has stopped the writer.
 * @param dropped the dropped writes since the start, by reason
 * @param waiting the number of queued writes
 * @param failing whether the last attempt was unanswered or throttled, or the writer has stopped
 * @param lastError the most recent error, or null
 * @param rotation the state of the key rotation, or null if it is off
 */
public record WriterStatus(
    SortedMap<String, Long> attempts,
    SortedMap<String, Long> dropped,
    int waiting,
    boolean failing,
    @Nullable String lastError,
    KeyRotation.@Nullable Verdict rotation) {
  public WriterStatus {
    attempts = Collections.unmodifiableSortedMap(new TreeMap<>(attempts));
    dropped = Collections.unmodifiableSortedMap(new TreeMap<>(dropped));
  }

  /** Returns the sum of this writer and another. */
  public WriterStatus plus(WriterStatus other) {
    return new WriterStatus(
        sum(attempts, other.attempts),
        sum(dropped, other.dropped),
        waiting + other.waiting,
        failing || other.failing,
        lastError == null ? other.lastError : lastError,
        rotation);
  }

  private static SortedMap<String, Long> sum(Map<String, Long> one, Map<String, Long> other) {
    SortedMap<String, Long> sum = new TreeMap<>(one);
    other.forEach((key, count) -> sum.merge(key, count, Long::sum));
    return sum;
  }

  /** Returns this status for a writer that has stopped with the error {@code why}. */
  public WriterStatus ended(String why) {
    SortedMap<String, Long> all = new TreeMap<>(attempts);
    all.put("writer/ended", 1L);
    return new WriterStatus(all, dropped, waiting, /* failing= */ true, why, rotation);
  }
}
