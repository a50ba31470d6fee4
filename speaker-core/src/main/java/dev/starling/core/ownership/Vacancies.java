package dev.starling.core.ownership;

import dev.starling.core.Note;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Measures the times in which an IP had no owner, for the log and the history of failovers. It
 * changes no decision.
 *
 * <p>The new owner cannot measure them. If n1 boots and ends an outage, it does not know when that
 * began. And in a failback, n1 does not know when n2 has let go. So each vacancy has one witness:
 * the old owner if it has handed the IP over, and otherwise the oldest member. A vacancy ends with
 * the new owner's announcement. VacancySimTest compares the results with the simulated network.
 */
final class Vacancies {
  /** A shorter gap is the normal course of a move, which its failover record describes. */
  static final long SHORTEST_NANOS = 100_000_000L;

  /** After this time an announcement is taken as missed, and the election ends the vacancy. */
  private static final long ANNOUNCEMENT_NANOS = 10_000_000_000L;

  /** IPs that get an owner within this time share one note. */
  private static final long BATCH_NANOS = 200_000_000L;

  private static final int NAMED_MAX = 10;

  private static final class Gap {
    final String from;
    final long startNanos;
    final boolean handedOver;

    /** False while this speaker's lack of a lease is the only sign that the IP has no owner. */
    boolean proven;

    long electedNanos = Instants.NEVER;
    long endNanos;

    Gap(String from, long startNanos, boolean handedOver, boolean proven) {
      this.from = from;
      this.startNanos = startNanos;
      this.handedOver = handedOver;
      this.proven = proven;
    }
  }

  private final String self;
  private final OwnerTable table;
  private final FailoverTracker failovers;
  private final Map<ServiceIp, Gap> open = new HashMap<>();
  private final SortedMap<ServiceIp, Gap> ended = new TreeMap<>();
  private long expiryNanos = Instants.NEVER;
  private long batchNanos = Instants.NEVER;
  private long mergeNanos = Instants.NEVER;

  Vacancies(String self, OwnerTable table, FailoverTracker failovers) {
    this.self = self;
    this.table = table;
    this.failovers = failovers;
  }

  /** After a merge nothing is known, because the other group may have served any IP. */
  void viewInstalled(boolean merge, long nowNanos) {
    if (merge) {
      open.clear();
      mergeNanos = nowNanos;
    }
    open.values().forEach(gap -> gap.proven = true);
  }

  /**
   * Follows an election, whose result is in the table.
   *
   * @param planned whether the old owner goes on answering, as {@link PlannedMoves} describes
   */
  void elected(
      Map<ServiceIp, String> before,
      OwnerChanges changes,
      boolean leased,
      boolean planned,
      long nowNanos) {
    open.keySet().removeIf(ip -> table.serviceOf(ip) == null);
    boolean merging = mergeNanos != Instants.NEVER && nowNanos - mergeNanos < ANNOUNCEMENT_NANOS;
    for (ServiceIp ip : changes.lost) {
      String from = before.get(ip);
      if (from != null && !merging && table.serviceOf(ip) != null) {
        open.computeIfAbsent(
                    ip,
                    _ ->
                        new Gap(
                            from,
                            failovers.lastHeard(from, nowNanos),
                            /* handedOver= */ false,
                            leased))
                .electedNanos =
            Instants.NEVER;
      }
    }
    changes.gained.forEach(
        (ip, owner) -> {
          if (owner.equals(self)) {
            end(ip, nowNanos, nowNanos);
            return;
          }
          if (leased && !merging && self.equals(before.get(ip)) && leavesGap(ip, owner, planned)) {
            open.put(ip, new Gap(self, nowNanos, /* handedOver= */ true, /* proven= */ true));
          }
          Gap gap = open.get(ip);
          if (gap != null) {
            gap.electedNanos = nowNanos;
            expiryNanos = Instants.earlier(expiryNanos, nowNanos + ANNOUNCEMENT_NANOS);
          }
        });
  }

  private boolean leavesGap(ServiceIp ip, String successor, boolean planned) {
    ServicePlan service = table.serviceOf(ip);
    return service != null
        && (service.unique() || !planned)
        && !successor.equals(table.ledger.announcer(ip));
  }

  /** A host outside the view may have served the IP all along, so its claim proves no vacancy. */
  void announced(ServiceIp ip, @Nullable String member, long nowNanos) {
    if (member == null) {
      open.remove(ip);
    } else {
      end(ip, nowNanos, nowNanos);
    }
  }

  private void end(ServiceIp ip, long endNanos, long nowNanos) {
    Gap gap = open.remove(ip);
    if (gap != null && gap.proven && endNanos - gap.startNanos >= SHORTEST_NANOS) {
      gap.endNanos = endNanos;
      ended.putIfAbsent(ip, gap);
      batchNanos = Instants.earlier(batchNanos, nowNanos + BATCH_NANOS);
    }
  }

  /** Returns the notes that are due, one for each old owner. */
  List<Note> due(boolean oldest, long nowNanos) {
    if (Instants.hasCome(expiryNanos, nowNanos)) {
      expire(nowNanos);
    }
    if (!Instants.hasCome(batchNanos, nowNanos)) {
      return List.of();
    }
    SortedMap<String, SortedMap<ServiceIp, Gap>> byOwner = new TreeMap<>();
    ended.forEach(
        (ip, gap) -> {
          if (oldest || gap.handedOver) {
            byOwner.computeIfAbsent(gap.from, _ -> new TreeMap<>()).put(ip, gap);
          }
        });
    ended.clear();
    batchNanos = Instants.NEVER;
    List<Note> notes = new ArrayList<>();
    byOwner.values().forEach(gaps -> notes.add(noteOf(gaps)));
    return notes;
  }

  private void expire(long nowNanos) {
    expiryNanos = Instants.NEVER;
    Map.copyOf(open)
        .forEach(
            (ip, gap) -> {
              if (gap.electedNanos == Instants.NEVER) {
                return;
              }
              long dueNanos = gap.electedNanos + ANNOUNCEMENT_NANOS;
              if (Instants.hasCome(dueNanos, nowNanos)) {
                end(ip, gap.electedNanos, nowNanos);
              } else {
                expiryNanos = Instants.earlier(expiryNanos, dueNanos);
              }
            });
  }

  private Note noteOf(SortedMap<ServiceIp, Gap> gaps) {
    Gap longest = gaps.firstEntry().getValue();
    List<String> services = new ArrayList<>();
    for (Map.Entry<ServiceIp, Gap> each : gaps.entrySet()) {
      Gap gap = each.getValue();
      if (gap.endNanos - gap.startNanos > longest.endNanos - longest.startNanos) {
        longest = gap;
      }
      ServicePlan service = table.serviceOf(each.getKey());
      if (service != null) {
        services.add(service.name());
      }
    }
    return new Note.Vacancy(
        longest.from,
        gaps.keySet().stream().limit(NAMED_MAX).map(ServiceIp::text).toList(),
        gaps.size(),
        services.stream().distinct().toList(),
        longest.startNanos,
        Instants.millisBetween(longest.startNanos, longest.endNanos));
  }

  long deadlineNanos() {
    return open.isEmpty() ? batchNanos : Instants.earlier(batchNanos, expiryNanos);
  }
}
