package dev.starling.core.step;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;
import dev.starling.core.step.time.PeerWait;
import dev.starling.membership.MemberId;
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

  void subscribe(Subscriptions on) {
    on.change(
        Event.PortClosed.class,
        (it, now, _) -> {
          if (members.contains(it.member())) {
            untilNanos.merge(it.member(), listening.at(now) + VALID_NANOS, Instants::later);
          }
        });
    // The detector has verified the hint, so it stands until the view, however late that is.
    on.change(
        Event.Suspected.class,
        (it, now, _) -> {
          if (hasCrashed(it.member(), now)) {
            untilNanos.put(it.member(), listening.at(now) + PeerWait.LIMIT_NANOS);
          }
        });
    on.change(
        Event.Unsuspected.class,
        (it, now, _) ->
            untilNanos.computeIfPresent(
                it.member(), (_, end) -> Instants.earlier(end, listening.at(now) + VALID_NANOS)));
    on.change(
        Event.ViewInstalled.class,
        (it, _, _) -> {
          // The parts still need the hints about the members that this view evicts.
          untilNanos.keySet().retainAll(members);
          members = it.view().members();
        });
  }

  /** Drops the hint about a member that has been heard again. */
  void refute(MemberId member) {
    untilNanos.remove(member);
  }

  public boolean hasCrashed(MemberId member, long nowNanos) {
    Long nanos = untilNanos.get(member);
    return nanos != null && nanos - listening.at(nowNanos) > 0;
  }
}
