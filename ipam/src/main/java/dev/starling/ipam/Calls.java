package dev.starling.ipam;

import dev.starling.ipam.claims.Api;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The open requests. It limits their number, and pauses while the API server fails them all. */
final class Calls implements Api {
  static final int OPEN_MAX = 8;

  /** Releases and reports leave the other slots to new Services. */
  private static final int BACKGROUND_MAX = 4;

  private static final long PAUSE_MILLIS = 1_000;
  private static final long PAUSE_MILLIS_MAX = 60_000;

  private record Open(Request request, Consumer<Reply> then) {}

  private final Map<Long, Open> open = new HashMap<>();
  private final List<Call> unsent = new ArrayList<>();
  private long lastId;
  private long failed;
  private int failedInARow;
  private long resumeNanos = Long.MAX_VALUE;

  @Override
  public void call(Request request, Consumer<Reply> then) {
    open.put(++lastId, new Open(request, then));
    unsent.add(new Call(lastId, request));
  }

  void answered(long id, Reply reply, long nowNanos) {
    Open call = open.remove(id);
    if (call == null) {
      return;
    }
    if (reply instanceof Reply.Failed failure) {
      failed++;
      // A namespace that is being deleted refuses Events, which says nothing of the server.
      failedInARow += call.request instanceof Request.Post ? 0 : 1;
      if (failedInARow >= OPEN_MAX || failure.retryAfterMillis() > 0) {
        long millis = Math.clamp(failure.retryAfterMillis(), PAUSE_MILLIS, PAUSE_MILLIS_MAX);
        resumeNanos = nowNanos + Duration.ofMillis(millis).toNanos();
      }
    } else if (!(reply instanceof Reply.Hosts)) {
      failedInARow = 0;
    }
    call.then.accept(reply);
  }

  /** Drops what is not sent yet, and ignores the replies to the rest. */
  void abandon() {
    unsent.forEach(call -> open.remove(call.id()));
    unsent.clear();
    open.replaceAll((_, call) -> new Open(call.request, _ -> {}));
  }

  void tick(long nowNanos) {
    if (resumeNanos != Long.MAX_VALUE && resumeNanos - nowNanos <= 0) {
      resumeNanos = Long.MAX_VALUE;
    }
  }

  boolean hasRoom() {
    return resumeNanos == Long.MAX_VALUE && open.size() < OPEN_MAX;
  }

  boolean hasRoomInBackground() {
    return hasRoom() && open.size() < BACKGROUND_MAX;
  }

  List<Call> takeUnsent() {
    List<Call> calls = List.copyOf(unsent);
    unsent.clear();
    return calls;
  }

  long failed() {
    return failed;
  }

  long deadlineNanos() {
    return resumeNanos;
  }
}
