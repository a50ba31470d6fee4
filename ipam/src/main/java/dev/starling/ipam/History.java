package dev.starling.ipam;

import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.Decision;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the allocator remembers of its work on one Service. */
final class History {
  private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
  private static final long RETRY_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /** Two undone writes within this time stop the allocator for as long. */
  static final Duration CONTEST = Duration.ofMinutes(10);

  /** So many removals of the pool annotation, each soon after the last, are a program's work. */
  private static final int REMOVALS_MAX = 10;

  private static final long REMOVAL_GAP_NANOS = Duration.ofSeconds(10).toNanos();

  private int attempts;
  private @Nullable Long waitingSinceNanos;
  private Decision.@Nullable Write written;
  private int undone;
  private long undoneNanos;
  private int removals;
  private long removedNanos;

  /** Returns the pause before the next decision; it grows until the Service needs no write. */
  long attempted() {
    attempts = Math.min(attempts + 1, 16);
    return attempts == 1 ? 0 : Math.min(RETRY_NANOS << (attempts - 2), RETRY_NANOS_MAX);
  }

  /** The Service needs no write. */
  void settled() {
    attempts = 0;
    restartWait();
  }

  /** Returns when a delayed write was first due, which is now for the first call. */
  long waitingSince(long nowNanos) {
    if (waitingSinceNanos == null) {
      waitingSinceNanos = nowNanos;
    }
    return waitingSinceNanos;
  }

  void restartWait() {
    waitingSinceNanos = null;
  }

  void wrote(Decision.Write write) {
    written = write;
    restartWait();
  }

  /** Starts afresh if the user has changed what the Service asks for. */
  void edited(Service before, Service after) {
    if (!intent(before).equals(intent(after))) {
      written = null;
      undone = 0;
      settled();
    }
  }

  private static List<Object> intent(Service service) {
    return List.of(
        service.spec(), service.requestedPool(), service.requestedIps(), service.sharingKey());
  }

  /** Call it when the Service needs a write. Returns until when it is contested, or null. */
  @Nullable Long contestedUntil(Service service, long nowNanos) {
    if (nowNanos - undoneNanos >= CONTEST.toNanos()) {
      undone = 0;
    }
    Decision.Write last = written;
    if (last != null
        && !(last.ips().equals(service.ips()) && last.pool().equals(service.recordedPool()))) {
      written = null;
      if (!isReplaced(last, service, nowNanos)) {
        undone++;
        undoneNanos = nowNanos;
      }
    }
    return undone < 2 ? null : undoneNanos + CONTEST.toNanos();
  }

  /** {@code kubectl replace} keeps the IPs and removes the annotation, which is no contest. */
  private boolean isReplaced(Decision.Write last, Service service, long nowNanos) {
    if (!last.ips().equals(service.ips()) || !service.recordedPool().isEmpty()) {
      return false;
    }
    removals = nowNanos - removedNanos < REMOVAL_GAP_NANOS ? removals + 1 : 1;
    removedNanos = nowNanos;
    return removals < REMOVALS_MAX;
  }
}
