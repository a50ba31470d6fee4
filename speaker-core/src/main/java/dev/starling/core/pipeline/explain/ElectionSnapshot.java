package dev.starling.core.pipeline.explain;

import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The inputs and the result of the last election. Immutable.
 *
 * @param status its IPs are in the order of {@code outcome.rankings()}, and are ranked when read
 * @param facts by node; only members have facts
 * @param expected the nodes of the plan
 * @param reporters the members that exchange reports, this one included, oldest first
 * @param graces the nodes that keep their IPs while their speakers restart
 * @param unfit for each IP whose owner is a primary, the members that would not be promoted
 * @param features what the parts of the optional features add
 */
public record ElectionSnapshot(
    SpeakerStatus status,
    OwnerTable.Outcome outcome,
    SortedMap<String, NodeFacts> facts,
    List<String> expected,
    List<Reporter> reporters,
    List<Grace> graces,
    Map<ServiceIp, Set<String>> unfit,
    FeatureValues features) {
  /** Whether all members declare an {@code Allotment}. */
  public boolean allMembersAllot() {
    return !facts.isEmpty() && facts.keySet().stream().allMatch(outcome.standings()::allots);
  }

  /** A member and the name of its node. */
  public record Reporter(MemberId member, String node) {}
}
