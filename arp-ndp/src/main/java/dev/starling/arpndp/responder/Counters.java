package dev.starling.arpndp.responder;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How often a responder did what. One thread counts; any thread may read, and sees each number as
 * it was a moment ago.
 */
public final class Counters {
  private final Map<DropReason, AtomicLong> drops = new EnumMap<>(DropReason.class);
  private final Map<AnswerKind, AtomicLong> answers = new EnumMap<>(AnswerKind.class);
  private final AtomicLong told = new AtomicLong();
  private final AtomicLong suppressed = new AtomicLong();

  Counters() {
    for (DropReason reason : DropReason.values()) {
      drops.put(reason, new AtomicLong());
    }
    for (AnswerKind kind : AnswerKind.values()) {
      answers.put(kind, new AtomicLong());
    }
  }

  /** Frames that got no answer for {@code reason}. */
  public long dropped(DropReason reason) {
    return of(drops, reason).getOpaque();
  }

  /** Questions of {@code kind} that were answered. */
  public long answered(AnswerKind kind) {
    return of(answers, kind).getOpaque();
  }

  /** How often the radar was told something. */
  public long radarTold() {
    return told.getOpaque();
  }

  /** How often it was not, since it had just been told the same or too much else. */
  public long radarSuppressed() {
    return suppressed.getOpaque();
  }

  void countDrop(DropReason reason) {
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
