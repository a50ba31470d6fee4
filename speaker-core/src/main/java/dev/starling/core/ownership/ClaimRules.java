package dev.starling.core.ownership;

import dev.starling.core.Event;
import dev.starling.core.Silence;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.ownership.ledger.OwnerLedger;
import dev.starling.core.ownership.ledger.Reservations;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.ViewChange;
import dev.starling.core.step.time.Instants;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lists every condition that can delay a claim, in one order.
 *
 * <p>The ranking says which node should have an IP, and these rules say whether it may take the IP
 * now. Without them a winner would claim at once: beside an old owner that still answers, on the
 * wrong side of a partition, or a moment before the rightful owner returns. The comment of each
 * rule has its case, and ClaimRulesTest checks their reasons and their order.
 *
 * <p>This part also keeps the timers of two rules: the {@link BootstrapBarrier} and the {@link
 * FencingDelay}.
 */
public final class ClaimRules implements ElectionPart {
  /**
   * What the parts above this package add to the rules of one election.
   *
   * @param features the rules of optional features
   * @param awaitingProxy the new IPs that the service proxy has no rule for yet
   */
  public record Others(
      List<ClaimRule> features,
      Set<ServiceIp> awaitingProxy,
      ClaimRule takeoverDelay,
      ClaimRule primaries) {}

  private final StepContext step;
  private final MemberTable members;
  private final UniqueGuard guard;
  private final Placement placement;
  private final Reservations reservations;
  private final ForeignOwnerProbe segment;
  private final BootstrapBarrier bootstrap;
  private final FencingDelay fencing;
  private SortedSet<String> namedLinks = new TreeSet<>();

  public ClaimRules(
      StepContext step,
      MemberTable members,
      UniqueGuard guard,
      Placement placement,
      Reservations reservations,
      ForeignOwnerProbe segment) {
    this.step = step;
    this.members = members;
    this.guard = guard;
    this.placement = placement;
    this.reservations = reservations;
    this.segment = segment;
    bootstrap = new BootstrapBarrier(step.node());
    fencing = new FencingDelay(step.leaseNanos());
  }

  /**
   * Returns the rules of this step. For an IP without an owner, the status shows the quorum rule's
   * objection, or else that of the first rule that has one.
   */
  List<ClaimRule> current(ElectionInputs inputs, Others others, long nowNanos) {
    var quorum =
        Quorum.of(
            inputs.quorum(), inputs.solitude().keepsOwnIps(), inputs.solitude().weak().claimable());
    List<ClaimRule> rules = new ArrayList<>();
    Collections.addAll(
        rules,
        new Guard(guard.verdict()),
        new Fencing(fencing.isOpen(nowNanos), fencing.followsMerge(), fencing.leftOut(nowNanos)),
        new Bootstrap(bootstrap, expectedFacts(inputs)),
        segment.addressRule(),
        new PlacementDelay(placement.delayed()));
    rules.addAll(others.features());
    Collections.addAll(
        rules,
        new ProxyRules(others.awaitingProxy()),
        new Descriptions(inputs.described(), quorum),
        new LastOwners(reservations.all(), inputs.solitude().weak().pastHeadStart()),
        quorum,
        others.takeoverDelay(),
        others.primaries(),
        segment.probeRule());
    return rules;
  }

  /**
   * A unique IP moves only while no speaker outside the view can have a quorum lease.
   *
   * <p>In a large cluster, a partition can cut the owner n1 off together with the few members that
   * observe it. Those go on renewing its ordinary lease, so only its quorum lease ends. If n2 on
   * the other side claimed before that, both would answer. {@link UniqueGuard} gives the verdict,
   * and UniqueAttackSimTest checks that two nodes never answer.
   */
  record Guard(UniqueGuard.Verdict verdict) implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      if (!proposal.service().unique()) {
        return null;
      }
      return switch (verdict) {
        case FREE -> null;
        case FROZEN -> proposal.stays() ? null : Silence.SUCCESSION;
        case UNCONFIRMED -> Silence.SUCCESSION;
        case UNSUPPORTED -> Silence.UNIQUE_NEEDS_OBSERVERS;
      };
    }

    @Override
    public boolean bindsProxies() {
      return true;
    }
  }

  /**
   * Delays a claim until the lease of an owner outside the view has ended.
   *
   * <p>Suppose that n1's firewall rejects the heartbeats, so that n1 looks crashed and is evicted
   * at once. n1 still answers until its lease ends, so a claim by n2 would give the IP two owners.
   * An owner in the view needs no delay, because it releases its IPs itself. {@link FencingDelay}
   * has the times.
   *
   * @param open whether any departed member may still answer for a unique IP
   * @param merged whether that member may have claimed the IP without this speaker's knowledge
   * @param leftOut the nodes that a merge has left out, which may still answer for any IP
   */
  record Fencing(boolean open, boolean merged, SortedSet<String> leftOut) implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      if (!open && leftOut.isEmpty()) {
        return null;
      }
      String last = proposal.round.table().ledger.lastElected(proposal.ip());
      boolean known = !merged || !proposal.service().unique() || proposal.stays();
      if (known && last != null && proposal.round.facts().containsKey(last)) {
        return null;
      }
      boolean fenced = proposal.service().unique() ? open : last != null && leftOut.contains(last);
      return fenced ? Silence.SUCCESSION : null;
    }

    @Override
    public boolean bindsProxies() {
      return true;
    }
  }

  /** While a group forms, an IP waits for the member that will win it when all have settled. */
  record Bootstrap(BootstrapBarrier barrier, SortedMap<String, NodeFacts> expectedFacts)
      implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      return proposal.isLocalGain() && barrier.isForAnotherNode(proposal.ranking, expectedFacts)
          ? Silence.SETTLING
          : null;
    }
  }

  /**
   * Just after this node has lost its peers, it claims no IP that it cannot serve properly.
   *
   * <p>Suppose that n2 loses its address in a service's subnet, and with it the contact to n1. Both
   * are alone then, and each wins the IP. n2 lets n1 go first, or both would start the service at
   * once. {@code ClaimDelays} has the time.
   */
  record PlacementDelay(SortedSet<ServiceIp> ips) implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      return proposal.isLocalGain() && ips.contains(proposal.ip())
          ? Silence.AWAITING_HEALTHY_NODE
          : null;
    }
  }

  /**
   * This node claims a new IP only when its service proxy has the rule, or after a deadline.
   *
   * <p>The speaker may see a new Service before kube-proxy does. If it announced the IP then, the
   * first clients' packets would arrive at a node that has no rule for them.
   */
  record ProxyRules(Set<ServiceIp> awaited) implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      return proposal.isLocalGain() && awaited.contains(proposal.ip())
          ? Silence.AWAITING_PROXY
          : null;
    }
  }

  /**
   * Delays this node's new claims until all members have sent their descriptions.
   *
   * <p>Suppose that a new view joins n1 and n2, and n2 wins an IP that n1 serves. n1 releases the
   * IP before it sends its description for that view. So n2 knows from the description that n1 has
   * stopped. Without the wait, both would answer for a moment, and n2 would rank n1 by outdated
   * facts.
   *
   * <p>Meanwhile the quorum rule's objection to an IP that this node already owns also stops the
   * probes for that IP.
   */
  record Descriptions(boolean complete, Quorum quorum) implements ClaimRule {
    @Override
    public @Nullable Silence objection(Proposal proposal) {
      if (complete || !proposal.isLocal()) {
        return null;
      }
      return proposal.stays() ? quorum.objection(proposal) : Silence.AWAITING_PEERS;
    }
  }

  /**
   * The policy of the IP must allow an owner on this side of a partition; see {@link QuorumStatus}.
   *
   * <p>Suppose that n3 is cut off from n1 and n2. It wins every IP in its own view. It must not
   * claim a unique IP, because the other side has a quorum and serves that. It may claim another IP
   * only if it has evidence that it still reaches the clients. Without this rule, each side would
   * take all IPs.
   *
   * @param available why no IP with the policy {@code available} may be claimed, or null
   * @param unique the same for unique IPs
   * @param despiteIsolation the IPs for which a neighbour's reply is enough
   */
  record Quorum(
      @Nullable Silence available,
      @Nullable Silence unique,
      boolean keepsAvailable,
      boolean keepsUnique,
      Set<ServiceIp> despiteIsolation)
      implements ClaimRule {
    static Quorum of(QuorumStatus status, boolean keepsOwnIps, Set<ServiceIp> despiteIsolation) {
      return new Quorum(
          status.silence(false),
          status.silence(true),
          status.keeps(false) || (keepsOwnIps && !status.yields()),
          status.keeps(true),
          despiteIsolation);
    }

    @Override
    public @Nullable Silence objection(Proposal proposal) {
      if (proposal.service().unique()) {
        return keepsUnique && proposal.stays() ? null : unique;
      }
      if (available == Silence.ISOLATED
          && (despiteIsolation.contains(proposal.ip()) || proposal.isUnrivalled())) {
        return null;
      }
      return keepsAvailable && (proposal.stays() || resumes(proposal)) ? null : available;
    }

    /*
     * Whether this node served the IP last. It may then claim the IP again, even while its side
     * yields to a larger group.
     */
    private static boolean resumes(Proposal proposal) {
      OwnerLedger ledger = proposal.round.table().ledger;
      return proposal.isLocal()
          && ledger.isCertain(proposal.ip())
          && proposal.winner.equals(ledger.lastOwner(proposal.ip()));
    }

    @Override
    public boolean allowsProbes() {
      return true;
    }

    @Override
    public boolean bindsProxies() {
      return true;
    }
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, _, _) -> namedLinks = it.plan().links());
    on.change(Event.ViewInstalled.class, (it, now, _) -> viewInstalled(it.view(), now));
    on.change(
        Event.Suspected.class, (it, _, _) -> fencing.suspected(members.nameOf(it.member()), it));
    on.change(
        Event.Unsuspected.class, (it, _, _) -> fencing.unsuspected(members.nameOf(it.member())));
  }

  private void viewInstalled(View view, long nowNanos) {
    ViewChange change = step.viewChange();
    members.previous().unconfirmed().forEach(it -> fencing.laggedBehind(members.nameOf(it)));
    fencing.viewInstalled(
        view, change.leavers(), members.names(view.members()), change.complete(), nowNanos);
  }

  @Override
  public void prepare(ElectionInputs inputs, long nowNanos, StepEffects out) {
    fencing.leaveDeparturesToGuard(guard.isSparse());
    fencing.update(inputs.quorum().hasQuorum(), nowNanos);
    bootstrap.update(inputs.facts(), members.isEstablished(), nowNanos);
  }

  BootstrapBarrier bootstrap() {
    return bootstrap;
  }

  ForeignOwnerProbe segment() {
    return segment;
  }

  /** Whether this speaker was cut off recently, so that the winners may leave IPs free too. */
  boolean mayPeersDefer() {
    return reservations.hasReconnected();
  }

  SortedMap<String, NodeFacts> expectedFacts(ElectionInputs inputs) {
    return bootstrap.expectedFacts(inputs.facts(), namedLinks);
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(fencing.deadlineNanos(), bootstrap.deadlineNanos());
  }
}
