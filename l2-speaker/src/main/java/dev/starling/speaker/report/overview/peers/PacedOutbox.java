package dev.starling.speaker.report.overview.peers;

import dev.starling.core.step.time.Instants;
import dev.starling.membership.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Spreads messages over time. The replies of a hundred members at once would overflow the socket
 * that also receives the heartbeats.
 */
final class PacedOutbox {
  static final int BATCH = 16;
  static final long PAUSE_NANOS = 25_000_000L;
  static final int CAPACITY = 2_048;

  /** A message and its recipient. */
  record Letter(MemberId to, OverviewMessage message) {}

  private final Deque<Letter> waiting = new ArrayDeque<>();
  private long batchNanos;
  private int sentInBatch;
  private long dropped;

  void add(MemberId to, OverviewMessage message) {
    if (waiting.size() < CAPACITY) {
      waiting.add(new Letter(to, message));
    } else {
      dropped++;
    }
  }

  /** Removes and returns the letters that may go now. */
  List<Letter> take(long nowNanos) {
    if (sentInBatch == 0 || nowNanos - batchNanos >= PAUSE_NANOS) {
      batchNanos = nowNanos;
      sentInBatch = 0;
    }
    List<Letter> due = new ArrayList<>();
    for (; sentInBatch < BATCH && !waiting.isEmpty(); sentInBatch++) {
      due.add(waiting.remove());
    }
    return due;
  }

  long deadlineNanos() {
    return waiting.isEmpty() ? Instants.NEVER : batchNanos + PAUSE_NANOS;
  }

  long dropped() {
    return dropped;
  }
}
