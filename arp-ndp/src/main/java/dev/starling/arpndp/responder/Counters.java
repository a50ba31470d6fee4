package dev.starling.arpndp.responder;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** A responder's counters. One thread writes; others may read slightly stale values. */
public final class Counters {
  private final Map<FrameDropReason, AtomicLong> drops = new EnumMap<>(FrameDropReason.class);
  private final Map<AnswerKind, AtomicLong> answers = new EnumMap<>(AnswerKind.class);
  private final AtomicLong told = new AtomicLong();
  private final AtomicLong suppressed = new AtomicLong();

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

  /** Claims and witness replies that were reported to the {@link Radar}. */
  public long radarTold() {
    return told.getOpaque();
  }

  /** Reports to the {@link Radar} that were suppressed as duplicates or by the rate limit. */
  public long radarSuppressed() {
    return suppressed.getOpaque();
  }

  void countDrop(FrameDropReason reason) {
    increment(of(drops, reason));
  }

  void countAnswer(AnswerKind kind) {
    increment(of(answers, kind));
  }

  void countRadar(boolean wasTold) {
    increment(wasTold ? told : suppressed);
  }

  /** With one writer, this is cheaper than an atomic increment. */
  private static void increment(AtomicLong counter) {
    counter.setOpaque(counter.getPlain() + 1);
  }

  private static <K> AtomicLong of(Map<K, AtomicLong> counters, K key) {
    return Objects.requireNonNull(counters.get(key));
  }
}
