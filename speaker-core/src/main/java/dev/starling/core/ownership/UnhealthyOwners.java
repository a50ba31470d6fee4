package dev.starling.core.ownership;

import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the owners that have won an election although they fail a check, so that the log names
 * the right cause of the next move. This changes no decision.
 *
 * <p>Suppose that the application is down on both n1 and n2. The IP stays on n1, because a move
 * would serve no client; this class notes that once. Later n2 recovers and takes the IP. Compared
 * with n2, n1 is simply unhealthy, so the log would report a fresh failure of n1. With this memory
 * it reports n2's recovery. PlacementStatusSimTest shows that.
 */
final class UnhealthyOwners {
  private record Win(String owner, Standings standings) {}

  private final String self;
  private final Map<ServiceIp, Win> wins = new HashMap<>();

  UnhealthyOwners(String self) {
    this.self = self;
  }

  /** Returns why this node takes an IP from {@code previous}, which is less healthy. */
  FlightRecord.Cause causeOfClaim(ServiceIp ip, String previous, Standings now) {
    Win win = wins.get(ip);
    if (win == null
        || !win.owner.equals(previous)
        || now.health(previous, ip) != win.standings.health(previous, ip)
        || now.severity(previous, ip) > win.standings.severity(previous, ip)) {
      return FlightRecord.Cause.UNHEALTHY;
    }
    return win.standings.health(self, ip) == ServiceHealth.HEALTHY
        ? FlightRecord.Cause.RETURN
        : FlightRecord.Cause.RECOVERY;
  }

  /** Follows an election, and returns a note if this node keeps IPs that it has ceased to serve. */
  @Nullable Note elected(Map<ServiceIp, String> before, OwnerTable table) {
    Standings standings = table.standings();
    if (standings.isNeutral()) {
      wins.clear();
      return null;
    }
    wins.keySet().retainAll(table.rankings().keySet());
    List<String> failed = new ArrayList<>();
    table
        .owners()
        .forEach(
            (ip, owner) -> {
              boolean fails =
                  standings.severity(owner, ip) > 0 && standings.demotion(owner, ip) == null;
              Win last = fails ? wins.put(ip, new Win(owner, standings)) : wins.remove(ip);
              if (fails
                  && owner.equals(self)
                  && self.equals(before.get(ip))
                  && !standings.canServe(self, ip)
                  && (last == null || last.standings.canServe(self, ip))) {
                failed.add(Objects.requireNonNull(table.serviceOf(ip)).name());
              }
            });
    return failed.isEmpty()
        ? null
        : new Note.FailedInPlace(failed.stream().distinct().toList(), failed.size());
  }
}
