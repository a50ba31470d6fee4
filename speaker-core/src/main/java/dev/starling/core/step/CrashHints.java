package dev.starling.core.step;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;
import dev.starling.core.step.time.PeerWait;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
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

  private final Map<MemberId, Long> untilNanos = new HashMap<>();
  private List<MemberId> members = List.of();

  /** A hint does not age while the view waits behind other work. */
  private final ListeningClock listening;

  CrashHints(ListeningClock listening) {
    this.listening = listening;
  }

  void record(Event event, long nowNanos) {
    switch (event) {
      case Event.PortClosed(MemberId member) when members.contains(member) ->
          untilNanos.merge(member, listening.at(nowNanos) + VALID_NANOS, Instants::later);
      // The detector has verified the hint, so it stands until the view, however late that is.
      case Event.Suspected it when hasCrashed(it.member(), nowNanos) ->
          untilNanos.put(it.member(), listening.at(nowNanos) + PeerWait.LIMIT_NANOS);
      case Event.Unsuspected(MemberId member) ->
          untilNanos.computeIfPresent(
              member, (_, end) -> Instants.earlier(end, listening.at(nowNanos) + VALID_NANOS));
      case Event.ViewInstalled(View view) -> {
        // The parts still need the hints about the members that this view evicts.
        untilNanos.keySet().retainAll(members);
        members = view.members();
      }
      case Event.SignOfLife(MemberId member) -> untilNanos.remove(member);
      default -> {}
    }
  }

  public boolean hasCrashed(MemberId member, long nowNanos) {
    Long nanos = untilNanos.get(member);
    return nanos != null && nanos - listening.at(nowNanos) > 0;
  }
}
