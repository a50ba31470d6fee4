package dev.starling.ipam;

import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.ServiceDecision;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the allocator remembers of its work on one Service. */
final class ServiceHistory {
  private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
  private static final long RETRY_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /** Two writes that are replaced within this time stop the allocator for as long. */
  static final Duration CONTEST = Duration.ofMinutes(10);

  /** So many removals of the annotations or IPs, each soon after a write, are a program's work. */
  private static final int REMOVALS_MAX = 5;

  private static final long REMOVAL_GAP_NANOS = Duration.ofSeconds(30).toNanos();

  private int attempts;
  private @Nullable Long waitingSinceNanos;
  private ServiceDecision.@Nullable Write written;
  private int undone;
  private long undoneNanos;
  private int removals;
  private int emptied;
  private long writtenNanos;
  private boolean stripped;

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

  void wrote(ServiceDecision.Write write, long nowNanos) {
    writtenNanos = nowNanos;
    written = write;
    restartWait();
  }

  /** Starts afresh if the user has changed what the Service asks for. */
  void edited(Service before, Service after) {
    if (!intent(before).equals(intent(after))) {
      written = null;
      undone = 0;
      emptied = 0;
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
    ServiceDecision.Write last = written;
    if (last != null && !last.ips().equals(service.ips())) {
      written = null;
      if (service.ips().isEmpty()) {
        // An empty status shows no other allocator, and a Service that is left alone is down.
        emptied = nowNanos - writtenNanos < REMOVAL_GAP_NANOS ? emptied + 1 : 0;
      }
      if (!service.ips().isEmpty() || emptied >= REMOVALS_MAX) {
        undone = service.ips().isEmpty() ? 2 : undone + 1;
        undoneNanos = nowNanos;
        emptied = 0;
      }
    }
    return undone < 2 ? null : undoneNanos + CONTEST.toNanos();
  }

  /**
   * Call it after {@link #contestedUntil}. Returns until when to do without a write that would only
   * put the annotations back, or null. {@code kubectl replace} removes them once, but a controller
   * that owns the Service does so after each write.
   */
  @Nullable Long strippedUntil(Service service, ServiceDecision.Write write, long nowNanos) {
    if (!write.ips().equals(service.ips())) {
      return null;
    }
    if (written != null && written.pool().equals(write.pool())) {
      written = null;
      boolean prompt = nowNanos - writtenNanos < REMOVAL_GAP_NANOS;
      removals = prompt ? Math.min(removals + 1, REMOVALS_MAX) : 0;
    }
    long until = writtenNanos + CONTEST.toNanos();
    return removals < REMOVALS_MAX || until - nowNanos <= 0 ? null : until;
  }

  /** Whether a controller is known to remove or change the annotations of this Service. */
  boolean wasStripped() {
    return stripped;
  }

  void noteStripped() {
    stripped = true;
  }
}
