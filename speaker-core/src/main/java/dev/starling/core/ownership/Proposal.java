package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The winner of an IP, before the {@link ClaimRule}s have accepted it.
 *
 * <p>Each rule gets one proposal at a time. Most rules delay only a gain of this node, and must not
 * take an IP from a node that has it; {@link #isLocalGain} and {@link #stays} tell those cases
 * apart.
 */
public final class Proposal {
  /** What the proposals of one election share: this node, the members and the last result. */
  record Round(
      String node, SortedMap<String, NodeFacts> facts, OwnerTable table, ClaimRule primaries) {
    Round without(String member) {
      SortedMap<String, NodeFacts> rest = new TreeMap<>(facts);
      rest.remove(member);
      return new Round(node, rest, table, primaries);
    }
  }

  final Round round;
  final IpRanking ranking;
  final String winner;

  /** The owner after the last election, or null. */
  final @Nullable String previous;

  Proposal(Round round, IpRanking ranking, String winner, @Nullable String previous) {
    this.round = round;
    this.ranking = ranking;
    this.winner = winner;
    this.previous = previous;
  }

  public ServiceIp ip() {
    return ranking.ip();
  }

  public ServicePlan service() {
    return ranking.service();
  }

  public String winner() {
    return winner;
  }

  /** Whether this node is the winner. */
  public boolean isLocal() {
    return winner.equals(round.node);
  }

  /** Returns the IPs that must have this IP's owner, by any member's file; at least this one. */
  public List<ServiceIp> together() {
    List<ServiceIp> all = round.table.standings().together(ip());
    return all.isEmpty() ? List.of(ip()) : all;
  }

  /** Whether this node has a primary that no other can replace, and so needs no witness. */
  public boolean isUnrivalled() {
    return round.primaries.vouchesFor(ip());
  }

  /** Whether the winner owns the IP already. */
  public boolean stays() {
    return winner.equals(previous);
  }

  /** Whether this node would claim an IP that it does not own yet. */
  public boolean isLocalGain() {
    return isLocal() && !stays();
  }

  /** Returns the request to probe the segment for this IP. */
  ClaimRequest toRequest(boolean claimable) {
    NodeFacts owner = previous == null ? null : round.facts.get(previous);
    ClaimRequest.Previous kind;
    if (owner != null && stays()) {
      kind = ClaimRequest.Previous.OWN;
    } else if (owner != null && owner.draining()) {
      kind = ClaimRequest.Previous.HANDED_OVER;
    } else {
      kind = ClaimRequest.Previous.UNKNOWN;
    }
    return new ClaimRequest(
        ip(), service(), kind, claimable, round.table.standings().together(ip()));
  }
}
