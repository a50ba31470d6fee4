package dev.starling.core.ownership.stale;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Effect;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads the peers' reports, and finds the peers that have missed a change of the plan.
 *
 * <p>Suppose that n1 reports that it has lost the API server. That alone is no reason to move its
 * IPs: nothing may have changed, or the server may be down for all. So n2 takes n1 for stale only
 * if it has itself seen a change since n1's outage began, and has heard the server after n1's
 * report. Without the first, a harmless outage would move IPs. Without the second, an outage of the
 * API server would move them to whichever node notices it last. StalePlanSimTest shows both.
 */
final class StalePeers {
  /** Covers the way of a report, and a change that reaches the nodes at different times. */
  private static final int MARGIN_SECONDS = 1;

  /** A peer that is without the source. */
  private static final class Outage {
    final long reportedNanos;

    /** Until when its plan was current; {@link Instants#NEVER} if that is not known. */
    final long currentNanos;

    boolean probed;
    boolean stale;

    Outage(long reportedNanos, long currentNanos) {
      this.reportedNanos = reportedNanos;
      this.currentNanos = currentNanos;
    }
  }

  private final MemberTable members;
  private final PeerField<SourceReport> reports =
      new PeerField<>(FieldCodec.SOURCE, SourceReport::parse, SourceReport.NONE);
  private final SortedMap<String, Outage> outages = new TreeMap<>();

  /** When each node last had no outage to report. It outlasts a partition. */
  private final Map<String, Long> connectedNanos = new TreeMap<>();

  private Set<String> connected = Set.of();

  StalePeers(MemberTable members) {
    this.members = members;
  }

  /** Follows a change of the members or their descriptions. */
  void read(long nowNanos) {
    reports.update(members);
    connected.forEach(name -> connectedNanos.put(name, nowNanos));
    connectedNanos.keySet().retainAll(Set.copyOf(members.knownNodes()));
    outages.keySet().removeIf(name -> !of(name).isDisconnected());
    for (String name : matching(SourceReport::isDisconnected)) {
      outages.computeIfAbsent(name, _ -> new Outage(nowNanos, currentNanos(name)));
    }
    connected = new TreeSet<>(members.nodesWithFields());
    connected.removeAll(outages.keySet());
  }

  private long currentNanos(String name) {
    Long seen = connectedNanos.get(name);
    int seconds = of(name).silentSeconds();
    return seen == null || seconds == SourceReport.SILENT_SECONDS_MAX
        ? NEVER
        : seen - (seconds + MARGIN_SECONDS) * 1_000_000_000L;
  }

  /**
   * Returns the stale peers. The source must answer after a peer's report, because this node may be
   * the next to notice an outage of all. A peer stays stale if this node loses the source later.
   */
  SortedSet<String> judge(SourceContact own, boolean yields, StepEffects out) {
    SortedSet<String> stale = new TreeSet<>();
    boolean probe = false;
    for (Map.Entry<String, Outage> entry : outages.entrySet()) {
      Outage peer = entry.getValue();
      if (yields) {
        peer.stale = false;
      } else if (own.isConnected() && of(entry.getKey()).yields()) {
        peer.stale = true;
      } else if (own.isSteady()
          && (peer.currentNanos == NEVER || own.hasChangedSince(peer.currentNanos))) {
        peer.stale |= own.wasHeardSince(peer.reportedNanos);
        probe |= !peer.stale && !peer.probed;
        peer.probed = true;
      }
      if (peer.stale) {
        stale.add(entry.getKey());
      }
    }
    if (probe) {
      out.send(new Effect.ProbeSource());
    }
    return stale;
  }

  /** Returns the peers that send a report which passes the test. */
  SortedSet<String> matching(Predicate<SourceReport> test) {
    SortedSet<String> names = new TreeSet<>(reports.byNode().keySet());
    names.removeIf(name -> !test.test(of(name)));
    return names;
  }

  SourceReport of(String name) {
    return reports.of(name);
  }

  /** Returns the reports by node, in a map that does not change. */
  SortedMap<String, SourceReport> reports() {
    return reports.byNode();
  }
}
