package dev.starling.core.ownership;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Delays claims while a new group forms.
 *
 * <p>Suppose that n1, n2 and n3 start together, and n1 is the first to <i>settle</i>, that is, to
 * become a candidate. It then wins every IP. Without the barrier it would announce them all, and
 * release two thirds a moment later. Each of those IPs would move twice, although another program
 * may still serve it, as during a swap with MetalLB. So n1 claims only the IPs that it will still
 * win when all members have settled. SpeakerFormingTest and ColdStartSimTest show this.
 *
 * <p>The barrier ends for good when all members have settled and have links, or when a settled
 * member reports an established group. It also ends after {@link #LIMIT_NANOS}, so that a member
 * which never settles cannot keep IPs unserved. Links open during the join, so a member without any
 * is assumed to get all named links.
 */
public final class BootstrapBarrier {
  /** The longest wait for the other members, from when the first one has settled. */
  public static final long LIMIT_NANOS = Delays.GAIN_NANOS;

  private final String node;
  private boolean over;
  private boolean formedByTimeout;
  private long endNanos = Instants.NEVER;

  BootstrapBarrier(String node) {
    this.node = node;
  }

  /**
   * Ends the barrier if one of its conditions is met.
   *
   * @param established whether a settled member reports that the group has formed
   */
  void update(SortedMap<String, NodeFacts> facts, boolean established, long nowNanos) {
    boolean anySettled = facts.values().stream().anyMatch(NodeFacts::settled);
    if (anySettled && endNanos == Instants.NEVER) {
      endNanos = nowNanos + LIMIT_NANOS;
    }
    boolean complete = anySettled && facts.values().stream().allMatch(BootstrapBarrier::isReady);
    boolean timedOut = Instants.hasCome(endNanos, nowNanos);
    formedByTimeout |= !over && !established && !complete && timedOut;
    over |= established || complete || timedOut;
  }

  /** Whether the barrier ended only by its time limit, which a later member cannot know. */
  boolean formedByTimeout() {
    return formedByTimeout;
  }

  /** Whether the group has formed. */
  boolean isOver() {
    return over;
  }

  /** Whether a settled member is waiting for the others. */
  boolean isDelaying(SortedMap<String, NodeFacts> facts) {
    return !over && facts.values().stream().anyMatch(NodeFacts::settled);
  }

  private static boolean isReady(NodeFacts member) {
    return member.settled() && (member.voteOnly() || !member.usableLinks().isEmpty());
  }

  /**
   * Returns the facts as they will be when all members have settled; empty after the barrier.
   *
   * @param named the links that the services name
   */
  SortedMap<String, NodeFacts> expectedFacts(
      SortedMap<String, NodeFacts> facts, SortedSet<String> named) {
    if (over) {
      return Collections.emptySortedMap();
    }
    SortedMap<String, NodeFacts> expectedFacts = new TreeMap<>();
    facts.forEach(
        (name, member) -> {
          SortedSet<String> links = member.usableLinks().isEmpty() ? named : member.usableLinks();
          expectedFacts.put(
              name,
              new NodeFacts(
                  name,
                  member.member(),
                  true,
                  member.draining(),
                  links,
                  member.lastResortFor(),
                  member.voteOnly()));
        });
    return expectedFacts;
  }

  /**
   * Whether this node will not win the IP once all members have settled; false after the barrier.
   */
  boolean isForAnotherNode(IpRanking ranking, SortedMap<String, NodeFacts> expectedFacts) {
    return !expectedFacts.isEmpty() && !node.equals(ranking.winner(expectedFacts));
  }

  /** Returns when the barrier times out; {@link Instants#NEVER} if its timer is not running. */
  long deadlineNanos() {
    return over ? Instants.NEVER : endNanos;
  }
}
