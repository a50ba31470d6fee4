package dev.starling.arpndp.responder;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** A responder's counters. One thread writes; others may read slightly stale values. */
public final class Counters {
  private final Map<FrameDropReason, AtomicLong> drops = new EnumMap<>(FrameDropReason.class);
  private final Map<AnswerKind, AtomicLong> answers = new EnumMap<>(AnswerKind.class);

  Counters() {
    for (FrameDropReason reason : FrameDropReason.values()) {
      drops.put(reason, new AtomicLong());
    }
    for (AnswerKind kind : AnswerKind.values()) {
      answers.put(kind, new AtomicLong());
    }
  }

  /** Frames that got no answer for {@code reason}. */
  public long dropped(FrameDropReason reason) {
    return of(drops, reason).getOpaque();
  }

  /** Requests of {@code kind} that were answered. */
  public long answered(AnswerKind kind) {
    return of(answers, kind).getOpaque();
  }

  void countDrop(FrameDropReason reason) {
    increment(of(drops, reason));
  }

  void countAnswer(AnswerKind kind) {
    increment(of(answers, kind));
  }

  /** With one writer, this is cheaper than an atomic increment. */
  private static void increment(AtomicLong counter) {
    counter.setOpaque(counter.getPlain() + 1);
  }

  private static <K> AtomicLong of(Map<K, AtomicLong> counters, K key) {
    return Objects.requireNonNull(counters.get(key));
  }
}
