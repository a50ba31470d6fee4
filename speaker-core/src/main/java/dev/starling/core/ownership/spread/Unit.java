package dev.starling.core.ownership.spread;

import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.placement.Allotment;
import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * What the even spread counts and moves as one: an IP with the IPs that must share its owner.
 * Without it, the two IPs of a dual-stack Service would count twice, and could be given to
 * different nodes.
 *
 * <p>Its owner and its standby are those that the allotments of the members declare, each as an
 * index into the sorted members.
 */
final class Unit {
  static final int NONE = -1;

  final IpRanking ranking;
  final Candidates candidates;
  int owner = NONE;
  int generation;
  int standby = NONE;

  Unit(IpRanking ranking, Candidates candidates) {
    this.ranking = ranking;
    this.candidates = candidates;
  }

  /** Returns the lowest IP. A generation for it counts for its companions too. */
  ServiceIp ip() {
    return ranking.ip();
  }

  void declaredBy(List<String> nodes, int node, int declared) {
    if (declared == Allotment.STANDBY) {
      standby = standby == NONE ? node : standby;
    } else if (declared > generation || (declared == generation && precedesOwner(nodes, node))) {
      owner = node;
      generation = declared;
    }
  }

  /** If two nodes take a unit at once, the election's order decides. */
  private boolean precedesOwner(List<String> nodes, int node) {
    return owner != NONE
        && owner != node
        && ranking.order().indexOf(nodes.get(node)) < ranking.order().indexOf(nodes.get(owner));
  }
}
