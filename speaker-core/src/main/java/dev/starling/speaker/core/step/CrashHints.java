package dev.starling.speaker.core.step;

import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import dev.starling.speaker.core.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members whose hosts have just reported the cluster port closed. Such a host still answers, so
 * the detector reports its speaker as stalled if the view is late.
 */
public final class CrashHints {
  /** A view follows a crash hint within milliseconds, or within the longest timeout of a peer. */
  private static final long VALID_NANOS = 1_000_000_000L;

  private final Map<MemberId, Long> receivedNanos = new HashMap<>();
  private List<MemberId> members = List.of();

  void record(Event event, long nowNanos) {
    switch (event) {
      case Event.PortClosed(MemberId member) when members.contains(member) ->
          receivedNanos.put(member, nowNanos);
      case Event.ViewInstalled(View view) -> {
        // The parts still need the hints about the members that this view evicts.
        receivedNanos.keySet().retainAll(members);
        members = view.members();
      }
      case Event.SignOfLife(MemberId member) -> receivedNanos.remove(member);
      default -> {}
    }
  }

  public boolean hasCrashed(MemberId member, long nowNanos) {
    Long nanos = receivedNanos.get(member);
    return nanos != null && nowNanos - nanos < VALID_NANOS;
  }
}
