package dev.starling.core.ownership;

import dev.starling.core.Description;
import dev.starling.core.Event;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Lets a speaker on the smaller side of a merge answer for its IPs while it settles again.
 *
 * <p>Suppose that n1 has served an IP alone, and its view now merges with that of n2 and n3. n1 is
 * no candidate until it has settled in the new view, so it would release the IP at once. But no
 * other node serves the IP yet: n1's probes have just shown that, or the other side is a peer that
 * has woken after its eviction. Clients would have an outage just when the network heals. So n1
 * keeps each IP that it would win if it had settled.
 *
 * <p>n1 releases an IP as soon as it learns of a better candidate, and that candidate claims only
 * after n1's acknowledgement. The carry-over lasts at most 0.4 s, or 3 s in a pair.
 * SpeakerSuccessionTest and LastOwnerSimTest have such merges.
 */
public final class MergeCarryOver implements ElectionPart {
  /**
   * The longest carry-over with three or more nodes. It ends before the peers stop waiting for this
   * speaker's acknowledgement, and claim the IPs.
   */
  static final long LIMIT_NANOS = 400_000_000L;

  /**
   * The same in a pair, where one late peer delays the settling, and no third node could serve. If
   * that peer claims an IP, its announcement ends the carry-over.
   */
  private static final long PAIR_LIMIT_NANOS = 3_000_000_000L;

  private final StepContext step;
  private final String node;
  private final MemberTable members;
  private final LocalMemberState own;
  private final Placement placement;
  private final Predicate<String> isOwnMac;
  private final Set<ServiceIp> ips = new HashSet<>();
  private SortedMap<String, NodeFacts> candidates = new TreeMap<>();
  private Set<ServiceIp> owned = Set.of();
  private long endNanos = Instants.NEVER;
  private long membersRevision;
  private long revision;

  public MergeCarryOver(
      StepContext step,
      MemberTable members,
      LocalMemberState own,
      Placement placement,
      Predicate<String> isOwnMac) {
    this.isOwnMac = isOwnMac;
    this.step = step;
    node = step.node();
    this.members = members;
    this.own = own;
    this.placement = placement;
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(
        Event.ViewInstalled.class,
        (_, now, _) -> carry(step.viewChange().carriesOver() ? owned : Set.of(), now));
    on.report(
        Event.ForeignClaim.class,
        (it, _, _) -> it.states() && !isOwnMac.test(it.mac()) && releaseInPair(it.ip()));
  }

  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    owned = assignment.owned().keySet();
  }

  private void carry(Set<ServiceIp> carried, long nowNanos) {
    ips.clear();
    ips.addAll(carried);
    long limitNanos = isPair() ? PAIR_LIMIT_NANOS : LIMIT_NANOS;
    endNanos = ips.isEmpty() ? Instants.NEVER : nowNanos + limitNanos;
    membersRevision = -1;
  }

  /** Repeats {@link #derive}, because this speaker may have settled since. */
  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    derive(nowNanos, out);
  }

  /**
   * Refreshes the candidates against which this speaker ranks the IPs that it has kept through a
   * merge. Ends this carry-over once the speaker has settled or lost its lease, another speaker has
   * replaced it, or the time limit has passed.
   */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    if (endNanos == Instants.NEVER) {
      return;
    }
    if (!step.hasLease()
        || own.effective().settled()
        || members.isReplaced()
        || Instants.hasCome(endNanos, nowNanos)) {
      carry(Set.of(), nowNanos);
      revision++;
      return;
    }
    Description self = own.effective();
    candidates =
        members.facts(
            new Description(true, self.draining(), self.usableLinks(), self.lastResortFor()));
    for (MemberId member : members.others()) {
      // Skip a member until it has sent its health and preferences, which its first description in
      // a view may lack.
      if (!members.hasFields(member)) {
        candidates.remove(members.nameOf(member));
      }
    }
    revision += membersRevision == members.revision() ? 0 : 1;
    membersRevision = members.revision();
  }

  /** Whether this node keeps a carried-over IP, because it would win the IP if it had settled. */
  boolean keeps(IpRanking ranking) {
    // No probe or announcement would reveal a second owner of a routed IP.
    if (!ips.contains(ranking.ip()) || ranking.service().isRouted()) {
      return false;
    }
    SortedMap<String, NodeFacts> rivals = new TreeMap<>(candidates);
    rivals.keySet().removeIf(peer -> placement.outranks(peer, ranking.ip()));
    return node.equals(ranking.winner(rivals));
  }

  /**
   * In a pair, releases an IP that a host has announced, because this speaker does not probe for
   * it. Returns whether it did.
   */
  private boolean releaseInPair(ServiceIp ip) {
    boolean releases = isPair() && ips.remove(ip);
    if (releases) {
      release(placement.standings().together(ip));
      revision++;
    }
    return releases;
  }

  private boolean isPair() {
    return members.knownNodes().size() == 2;
  }

  /** Forgets the IPs that an election has taken from this node. */
  void release(List<ServiceIp> lost) {
    lost.forEach(ips::remove);
  }

  /** Returns a counter that grows whenever the election must run again. */
  long revision() {
    return revision;
  }

  @Override
  public long deadlineNanos() {
    return endNanos;
  }
}
