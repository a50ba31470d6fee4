package dev.starling.core.ownership;

import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that must acknowledge a drain: the next owners of this node's IPs.
 *
 * <p>Suppose that n1 drains, and n2 takes its IP over. n1 answers until n2 has acknowledged the
 * drain, so that the IP is never unserved. If n1 waited for all members, a stalled n3 that takes
 * nothing over would prolong the time in which both n1 and n2 answer. So n1 waits only for its
 * successors, and for members of which it knows too little to rule them out. SpeakerDrainTest and
 * DrainOverlapSimTest show this.
 */
final class DrainSuccessors {
  private final String node;
  private @Nullable SortedMap<String, NodeFacts> facts;
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();
  private SortedSet<String> successors = new TreeSet<>();

  DrainSuccessors(String node) {
    this.node = node;
  }

  /** Discards the cached successors after a change of the rankings. */
  void invalidate() {
    facts = null;
  }

  /**
   * Returns the members that must acknowledge the wanted description before it takes effect.
   * Outside a drain, those are all peers.
   */
  List<MemberId> requiredAcks(MemberTable memberTable, LocalMemberState own, OwnerTable table) {
    List<MemberId> others = memberTable.others();
    if (!own.isHandingOver()) {
      return others;
    }
    findSuccessors(memberTable.facts(own.wanted()), table);
    return others.stream()
        .filter(
            member -> !memberTable.knows(member) || successors.contains(memberTable.nameOf(member)))
        .toList();
  }

  /*
   * Finds the next owners of this node's IPs. The result is cached, because each acknowledgement of
   * a drain causes a step.
   */
  private void findSuccessors(SortedMap<String, NodeFacts> now, OwnerTable table) {
    if (now.equals(facts) && owners.equals(table.owners())) {
      return;
    }
    facts = now;
    owners = table.owners();
    SortedSet<String> found = new TreeSet<>();
    for (IpRanking ranking : table.rankings().values()) {
      if (node.equals(owners.get(ranking.ip()))) {
        String successor = ranking.successor(node, now);
        if (successor != null) {
          found.add(successor);
        } else {
          // No successor is known here, but the peers may know one, so wait for every eligible
          // node.
          for (String name : now.keySet()) {
            if (ranking.demand().eligibility().of(name) != null) {
              found.add(name);
            }
          }
        }
      }
    }
    successors = found;
  }
}
