package dev.starling.core.absence.stall;

import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * The results of the latest elections, so that {@link StallGrace} can tell which IPs a peer owned
 * when it was last heard.
 *
 * <p>Suppose that n1's speaker stalls, and n3 drains or dies a moment later, before n2 has noticed
 * the stall. n2's election gives n3's IPs to n1, which cannot claim them. By the present owners
 * alone, n2 would answer for those IPs with n1's MAC address throughout the stall grace, although
 * n1 has never set them up. The owners of a moment ago show that they are new, and need a running
 * speaker.
 *
 * <p>The maps are shared with the election, and not copied.
 */
final class OwnerHistory {
  private static final int KEPT_MAX = 4;

  private record Replaced(SortedMap<ServiceIp, String> owners, long nanos) {}

  private final long keptNanos;
  private final List<Replaced> past = new ArrayList<>();
  private SortedMap<ServiceIp, String> current = Collections.emptySortedMap();

  OwnerHistory(long keptNanos) {
    this.keptNanos = keptNanos;
  }

  @SuppressWarnings("ReferenceEquality") // called in each step
  void update(SortedMap<ServiceIp, String> owners, long nowNanos) {
    past.removeIf(each -> nowNanos - each.nanos > keptNanos);
    if (owners != current && past.size() < KEPT_MAX) {
      past.add(new Replaced(current, nowNanos));
    }
    current = owners;
  }

  /** Returns the owners at {@code nanos}, or the next ones that are known. */
  SortedMap<ServiceIp, String> at(long nanos) {
    return past.stream()
        .filter(each -> each.nanos - nanos > 0)
        .findFirst()
        .map(Replaced::owners)
        .orElse(current);
  }
}
