package dev.starling.core.ownership;

import dev.starling.core.ServicePlan;
import dev.starling.core.Silence;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One election, from the rankings to the changes of ownership. It reads the {@link OwnerTable} and
 * changes nothing outside itself, so that every IP is judged against the same earlier state.
 *
 * <p>An election has two halves. {@link #propose} finds the winner of each IP, unless its last
 * owner keeps it without winning: n1 does so while its speaker restarts, or while it settles after
 * a merge. {@link #decide} then asks the claim rules, and leaves an IP without an owner if one of
 * them objects. Between the halves, a speaker without a quorum starts to probe the segment for the
 * IPs that it has won. Without the second half, every winner would claim at once, even beside an
 * old owner that still answers. OwnerTableTest and ClaimRulesTest run ballots.
 */
final class Ballot {
  /** Tests whether an owner that has lost the election still keeps its IP. */
  interface Retention {
    boolean retains(IpRanking ranking, String owner, @Nullable String winner);
  }

  /** A winner that a rule keeps from owning its IP; {@code first} is the rule's initial reason. */
  record Objection(Proposal proposal, ClaimRule rule, Silence first) {
    /** Returns the current reason, which a probe's reply may change without an election. */
    Silence reason() {
      return Objects.requireNonNullElse(rule.objection(proposal), first);
    }
  }

  /** An IP that stays with {@code owner}, although {@code winner} or no node has won it. */
  record Retained(IpRanking ranking, String owner, @Nullable String winner) {}

  final Proposal.Round round;
  final OwnerChanges changes;
  final List<Proposal> proposals = new ArrayList<>();
  final List<Objection> objections = new ArrayList<>();
  final Map<ServiceIp, Retained> retained = new HashMap<>();
  final Map<ServiceIp, Reservation> reserved = new HashMap<>();

  /** The IPs that this node owned last, and has neither won nor retained. */
  final List<ServiceIp> lost = new ArrayList<>();

  /**
   * The IPs left without an owner on purpose: by a failed check, a file, or as {@link #withheld}.
   */
  final List<ServiceIp> vacant = new ArrayList<>();

  /** The IPs left without an owner, because their {@code together} service would have two. */
  final Set<ServiceIp> withheld = new HashSet<>();

  private final OwnerTable table;

  private Ballot(
      String node, SortedMap<String, NodeFacts> facts, OwnerTable table, ClaimRule primaries) {
    this.table = table;
    round = new Proposal.Round(node, facts, table, primaries);
    changes = new OwnerChanges(table.owners());
  }

  /** Finds the winner of each IP. */
  static Ballot propose(
      String node,
      SortedMap<String, NodeFacts> facts,
      OwnerTable table,
      ClaimRule primaries,
      Retention retention) {
    var ballot = new Ballot(node, facts, table, primaries);
    var winners = new Winners(facts);
    SortedMap<ServiceIp, Proposal> grouped = new TreeMap<>();
    for (IpRanking ranking : table.rankings().values()) {
      String winner = primaries.winner(ranking, facts);
      Proposal proposal =
          ballot.propose(ranking, winner == null ? winners.of(ranking) : winner, retention);
      if (proposal != null && table.standings().together(ranking.ip()).size() > 1) {
        grouped.put(ranking.ip(), proposal);
      } else if (proposal != null) {
        ballot.proposals.add(proposal);
      }
    }
    grouped.values().forEach(proposal -> ballot.proposeGrouped(proposal, grouped));
    return ballot;
  }

  /** Returns the winner's proposal; null if the last owner keeps the IP or no node can own it. */
  private @Nullable Proposal propose(
      IpRanking ranking, @Nullable String winner, Retention retention) {
    ServiceIp ip = ranking.ip();
    String current = changes.advanceTo(ip);
    // Fall back to the last known owner: a unique IP may have none just before a view arrives.
    String last = table.ledger.incumbent(ip);
    if (last != null && !last.equals(winner)) {
      if (retention.retains(ranking, last, winner)) {
        retained.put(ip, new Retained(ranking, last, winner));
        changes.set(ip, current, last);
        return null;
      }
      if (last.equals(round.node())) {
        lost.add(ip);
      }
    }
    if (winner != null) {
      return new Proposal(round, ranking, winner, current);
    }
    changes.set(ip, current, null);
    if (last != null
        && (table.standings().excluded(ip).contains(last) || table.refusing(ip).contains(last))) {
      vacant.add(ip);
    }
    return null;
  }

  /*
   * Accepts the proposal for an IP of a `together` service, unless the service would get two
   * owners. That happens while the nodes' settings files differ: a standby wins the IPs that the
   * owner's file lacks. Such an IP stays without an owner.
   */
  private void proposeGrouped(Proposal proposal, Map<ServiceIp, Proposal> grouped) {
    ServiceIp ip = proposal.ip();
    Set<String> refusing = table.refusing(ip);
    if (!refusing.isEmpty() || !retained.isEmpty()) {
      for (ServiceIp other : table.standings().together(ip)) {
        Retained kept = retained.get(other);
        if ((kept != null && !kept.owner.equals(proposal.winner))
            || refusing.contains(grouped.getOrDefault(other, proposal).winner)) {
          vacant.add(ip);
          withheld.add(ip);
          changes.set(ip, proposal.previous, null);
          return;
        }
      }
    }
    proposals.add(proposal);
  }

  /**
   * Returns a probe request for each IP that this node wins, unless a rule other than {@code
   * probeRule} forbids the probe.
   */
  List<ClaimRequest> probeRequests(List<ClaimRule> rules, ClaimRule probeRule) {
    List<ClaimRule> others = rules.stream().filter(rule -> !rule.equals(probeRule)).toList();
    List<ClaimRule> blocking = others.stream().filter(rule -> !rule.allowsProbes()).toList();
    return proposals.stream()
        .filter(proposal -> proposal.isLocal() && firstObjection(blocking, proposal) == null)
        .map(proposal -> proposal.toRequest(firstObjection(others, proposal) == null))
        .toList();
  }

  /** Gives each IP to its winner, unless a rule objects. */
  void decide(List<ClaimRule> rules) {
    for (Proposal proposal : proposals) {
      Objection objection = firstObjection(rules, proposal);
      if (objection != null) {
        objections.add(objection);
        if (objection.rule instanceof LastOwners rule) {
          reserved.computeIfAbsent(proposal.ip(), _ -> rule.find(proposal));
        }
      }
      changes.set(proposal.ip(), proposal.previous, objection == null ? proposal.winner : null);
    }
  }

  /** Returns, by owner, the IPs of the wanted services that this node would claim if that died. */
  static SortedMap<String, SortedMap<ServiceIp, ServicePlan>> successions(
      Proposal.Round round, List<ClaimRule> rules, Predicate<ServicePlan> wanted) {
    SortedMap<String, SortedMap<ServiceIp, ServicePlan>> byOwner = new TreeMap<>();
    Map<String, Proposal.Round> rounds = new HashMap<>();
    for (IpRanking ranking : round.table().rankings().values()) {
      String owner = round.table().owners().get(ranking.ip());
      if (owner != null
          && wanted.test(ranking.service())
          && round.node().equals(ranking.successor(owner, round.facts()))
          && !owner.equals(round.node())) {
        var without = rounds.computeIfAbsent(owner, round::without);
        if (firstObjection(rules, new Proposal(without, ranking, round.node(), owner)) == null) {
          byOwner.computeIfAbsent(owner, _ -> new TreeMap<>()).put(ranking.ip(), ranking.service());
        }
      }
    }
    return byOwner;
  }

  /** Whether the rules would let this node answer for a restarting owner's unique IP. */
  boolean allowsProxy(List<ClaimRule> rules, Retained ip) {
    var proposal = new Proposal(round, ip.ranking, round.node(), ip.owner);
    return rules.stream().noneMatch(it -> it.bindsProxies() && it.objection(proposal) != null);
  }

  private static @Nullable Objection firstObjection(List<ClaimRule> rules, Proposal proposal) {
    for (int i = 0; i < rules.size(); i++) {
      Silence reason = rules.get(i).objection(proposal);
      if (reason != null) {
        return new Objection(proposal, rules.get(i), reason);
      }
    }
    return null;
  }
}
