package dev.starling.speaker.core;

import dev.starling.election.Exclusion;
import dev.starling.election.NodeFacts;
import dev.starling.election.Ranking;
import dev.starling.election.Rendezvous;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.cluster.QuorumStatus;
import dev.starling.speaker.core.ownership.OwnerTable;
import dev.starling.speaker.core.placement.ServiceHealth;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Puts the IPs of one moment into the form that people and machines read. Holds only what does not
 * change, so that 20,000 IPs need not be ranked on the thread that decides.
 */
record IpWriter(
    String node,
    OwnerTable.Outcome outcome,
    SortedMap<String, NodeFacts> facts,
    Predicate<ServiceIp> advertised,
    SortedMap<ServiceIp, Silence> others,
    QuorumStatus quorum,
    Map<ServiceIp, SortedSet<String>> ipLinks) {

  /**
   * Each IP with its candidates and the reason of each exclusion, made when it is read: all at once
   * they take more memory than the speaker does.
   */
  List<SpeakerStatus.IpStatus> write(boolean permitHeld, long nowNanos) {
    return new MappedList<>(
        List.copyOf(outcome.wanted().values()), wanted -> write(wanted, permitHeld, nowNanos));
  }

  private SpeakerStatus.IpStatus write(
      OwnerTable.Wanted wanted, boolean permitHeld, long nowNanos) {
    ServiceIp ip = wanted.ip();
    Ranking ranking = wanted.ranking(facts);
    SortedMap<String, String> excluded = new TreeMap<>();
    ranking.excluded().forEach((name, reason) -> excluded.put(name, word(reason, name, wanted)));
    // As with a lost subnet, a node that is only a last resort is shown with the reason.
    List<String> plain = Rendezvous.preferring(wanted.hashed(), wanted.service().eligibility());
    excluded.putAll(
        outcome.standings().outranked(ranking.candidates(), ip, wanted.service(), plain));
    List<String> candidates =
        ranking.candidates().stream().filter(name -> !excluded.containsKey(name)).toList();
    String owner = outcome.owners().get(ip);
    return new SpeakerStatus.IpStatus(
        ip.text(),
        wanted.service().name(),
        wanted.service().policy(),
        owner,
        node.equals(owner),
        permitHeld && advertised.test(ip),
        owner == null ? silence(ip, wanted, ranking, permitHeld) : null,
        candidates,
        excluded,
        wanted.service().linksOf(node, ip, ipLinks),
        outcome.sinceMillis(ip, nowNanos));
  }

  private String word(Exclusion reason, String name, OwnerTable.Wanted wanted) {
    if (reason != Exclusion.NODE_NOT_LISTED) {
      return reason.name();
    }
    if (wanted.service().eligibility().of(name) == null) {
      return wanted.service().why().getOrDefault(name, reason.name());
    }
    if (!outcome.stale().isEmpty()) {
      return "STALE_PLAN";
    }
    return outcome.standings().health(name, wanted.ip()) == ServiceHealth.EXCLUDED
        ? "CHECK_FAILED"
        : "SETTINGS_DIFFER";
  }

  private Silence silence(
      ServiceIp ip, OwnerTable.Wanted wanted, Ranking ranking, boolean permitHeld) {
    Silence ofQuorum = quorum.silence(wanted.service().unique());
    if (ofQuorum != null) {
      return ofQuorum;
    }
    if (ranking.candidates().isEmpty() && outcome.stale().contains(node)) {
      return Silence.STALE_PLAN;
    }
    if (ranking.candidates().isEmpty()) {
      return ranking.excluded().containsValue(Exclusion.SETTLING)
          ? Silence.SETTLING
          : Silence.NO_CANDIDATE;
    }
    Silence ofOthers = others.get(ip);
    if (ofOthers != null) {
      return ofOthers;
    }
    return permitHeld ? Silence.SETTLING : Silence.LOCAL_STALL;
  }
}
