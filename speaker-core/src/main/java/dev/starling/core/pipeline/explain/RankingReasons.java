package dev.starling.core.pipeline.explain;

import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.Standings;
import dev.starling.election.Exclusion;
import dev.starling.election.Ranking;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Explains the order of the nodes for one IP. Immutable.
 *
 * @param anyStale whether a node yields because of a stale plan
 */
public record RankingReasons(IpRanking ranking, Standings standings, boolean anyStale) {
  /** What puts the first candidate ahead of the others. */
  public enum Decider {
    HASH,
    /** The {@code Allotment} that it has declared. */
    ALLOTMENT,
    /** A setting, or the health of the nodes. */
    PLACEMENT
  }

  /** Returns the reasons for an IP of an election, or null if the plan lacks the IP. */
  public static @Nullable RankingReasons of(OwnerTable.Outcome outcome, ServiceIp ip) {
    IpRanking ranking = outcome.rankings().get(ip);
    return ranking == null ? null : of(outcome, ranking);
  }

  static RankingReasons of(OwnerTable.Outcome outcome, IpRanking ranking) {
    return new RankingReasons(ranking, outcome.standings(), !outcome.stale().isEmpty());
  }

  /** Returns the status code of each node that is no candidate, or only a last resort. */
  SortedMap<String, String> excluded(Ranking candidates) {
    ServicePlan service = ranking.service();
    SortedMap<String, String> codes = new TreeMap<>();
    candidates.excluded().forEach((node, reason) -> codes.put(node, code(reason, node)));
    List<String> plain = Rendezvous.preferring(ranking.hashed(), service.eligibility());
    codes.putAll(standings.outranked(candidates.candidates(), ranking.ip(), service, plain));
    return codes;
  }

  private String code(Exclusion reason, String node) {
    if (reason != Exclusion.NODE_NOT_LISTED) {
      return reason.name();
    }
    if (ranking.service().eligibility().of(node) == null) {
      return ranking.service().why().getOrDefault(node, reason.name());
    }
    if (anyStale) {
      return "STALE_PLAN";
    }
    return standings.health(node, ranking.ip()) == ServiceHealth.EXCLUDED
        ? "CHECK_FAILED"
        : "SETTINGS_DIFFER";
  }

  /** Returns what decides for the first of {@code candidates}, which are in the ranking's order. */
  public Decider decider(List<String> candidates) {
    if (candidates.size() < 2) {
      return Decider.HASH;
    }
    if (winsByAllotment(candidates.getFirst(), candidates.get(1))) {
      return Decider.ALLOTMENT;
    }
    // The first candidate still wins from the last place of the hash.
    List<String> reversed =
        Rendezvous.preferring(candidates.reversed(), ranking.service().eligibility());
    String first = standings.order(ranking.ip(), ranking.service(), reversed).getFirst();
    return first.equals(candidates.getFirst()) ? Decider.PLACEMENT : Decider.HASH;
  }

  /** Returns {@link Standings#advantage} of the first of {@code candidates} over the second. */
  public @Nullable String advantage(List<String> candidates) {
    return candidates.size() < 2
        ? null
        : standings.advantage(
            candidates.getFirst(), candidates.get(1), ranking.ip(), ranking.service());
  }

  private boolean winsByAllotment(String first, String second) {
    ServiceIp ip = ranking.ip();
    ServicePlan service = ranking.service();
    List<String> swapped = List.of(second, first);
    return standings.allotment(first).has(ip)
        && Rendezvous.preferring(swapped, service.eligibility()).equals(swapped)
        && standings.rank(second, ip, service, true) == standings.rank(first, ip, service, true);
  }
}
