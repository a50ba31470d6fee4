package dev.starling.speaker.announce.bgp.observe;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.announce.bgp.BgpReport;
import java.time.Duration;
import java.util.Set;

/**
 * Delays a new speaker's readiness until the routers have its routes, so that a rollout does not
 * stop the next node too early. The wait has a deadline, because a dead router must not block the
 * rollout. A session that is lost later does not make the speaker unready.
 */
final class BgpReadiness {
  /**
   * The longest wait after the speaker has settled. FRR needs about a second, and BFD up to two
   * more.
   */
  static final Duration LIMIT = Duration.ofSeconds(10);

  /** {@code bgp.announceDelay} extends {@link #LIMIT}, by at most this much. */
  private static final Duration DELAY_MAX = Duration.ofSeconds(30);

  private static final Set<String> TRANSIENT = Set.of("joining", "delayed");

  private boolean waiting;
  private long sinceNanos;
  private volatile boolean done;

  /** Returns what the speaker still waits for, or an empty text. Call it once it has settled. */
  String check(BgpReport report, long nowNanos) {
    if (done) {
      return "";
    }
    if (!waiting) {
      waiting = true;
      sinceNanos = nowNanos;
    }
    Duration delay = report.status().plan().announceDelay();
    Duration limit = LIMIT.plus(delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX);
    String pending = pending(report);
    // A report without BGP does not end the wait: the first one with peers may arrive shortly after
    // the speaker has settled.
    done =
        nowNanos - sinceNanos >= limit.toNanos()
            || (pending.isEmpty() && BgpFields.isInUse(report));
    return done ? "" : pending;
  }

  /** Whether the wait has ended for good. Thread-safe. */
  boolean isDone() {
    return done;
  }

  private static String pending(BgpReport report) {
    var recipients = new Recipients(report);
    Router router = report.routing().router();
    for (Neighbor neighbor : router.neighbors()) {
      FrrState.SessionState session = report.frr().sessions().get(neighbor.address().text());
      if (session == null || !session.isEstablished()) {
        return "waiting for the BGP session with " + neighbor.name();
      }
      if (session.prefixesSent() < recipients.prefixesFor(neighbor)) {
        return "sending the routes to " + neighbor.name();
      }
    }
    for (StaticBfdPeer peer : router.staticBfd()) {
      if (report.routing().serving() && !recipients.isBfdUp(peer.address())) {
        return "waiting for the BFD session with " + peer.address().text();
      }
    }
    return report.status().routes().stream()
        .filter(route -> TRANSIENT.contains(route.withheld()))
        .findFirst()
        .map(
            route -> "waiting to announce " + route.ip() + ": " + Reasons.explain(route.withheld()))
        .orElse("");
  }
}
