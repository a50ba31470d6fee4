package dev.starling.core.pipeline.explain;

import dev.starling.core.Silence;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.election.Exclusion;
import dev.starling.election.NodeFacts;
import dev.starling.election.Ranking;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * Writes the status of each IP. All its inputs are immutable, so that another thread than the loop
 * can rank 20,000 IPs.
 *
 * @param objections the reason that a claim rule has given for each IP without an owner
 */
record IpWriter(
    String node,
    OwnerTable.Outcome outcome,
    SortedMap<String, NodeFacts> facts,
    Predicate<ServiceIp> advertised,
    Map<ServiceIp, Silence> objections,
    QuorumStatus quorum,
    Set<ServiceIp> despiteIsolation,
    Map<ServiceIp, SortedSet<String>> ipLinks) {

  /** Writes an IP when it is read: all at once would take more memory than the speaker does. */
  List<SpeakerStatus.IpStatus> write(boolean hasLease, long nowNanos) {
    return new MappedList<>(
        List.copyOf(outcome.rankings().values()), each -> write(each, hasLease, nowNanos));
  }

  private SpeakerStatus.IpStatus write(IpRanking ranking, boolean hasLease, long nowNanos) {
    ServiceIp ip = ranking.ip();
    Ranking nodes = ranking.candidates(facts);
    SortedMap<String, String> excluded = RankingReasons.of(outcome, ranking).excluded(nodes);
    String owner = outcome.owners().get(ip);
    return new SpeakerStatus.IpStatus(
        ip.text(),
        ranking.service().name(),
        ranking.service().policy(),
        owner,
        node.equals(owner),
        hasLease && advertised.test(ip),
        owner == null ? silence(ranking, nodes) : null,
        nodes.candidates().stream().filter(name -> !excluded.containsKey(name)).toList(),
        excluded,
        ranking.service().asPublished(ranking.service().linksOf(node, ip, ipLinks)),
        outcome.sinceMillis(ip, nowNanos));
  }

  private Silence silence(IpRanking ranking, Ranking nodes) {
    // The quorum comes first, because it explains a lack of candidates too.
    Silence ofQuorum = quorum.silence(ranking.service().unique());
    if (ofQuorum != null && !despiteIsolation.contains(ranking.ip())) {
      return ofQuorum;
    }
    if (!nodes.candidates().isEmpty()) {
      // A speaker that a newer one has replaced is a candidate here, but not in its election.
      return objections.getOrDefault(ranking.ip(), Silence.SETTLING);
    }
    if (outcome.stale().contains(node)) {
      return Silence.STALE_PLAN;
    }
    return nodes.excluded().containsValue(Exclusion.SETTLING)
        ? Silence.SETTLING
        : Silence.NO_CANDIDATE;
  }
}
