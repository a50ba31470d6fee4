package dev.starling.core.absence.stall;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.UniqueGuard;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.StallPolicy;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The length of the <i>stall grace</i> on which the members agree, and what keeps this node from
 * getting it. During that grace a node with a silent speaker and a running host stays in the view.
 *
 * <p>A speaker also relies on the grace itself: while its peers are stalled, it goes on answering,
 * because they will not evict it before the grace has passed. If n1 counted on 3 s while n2 evicts
 * after 1 s, both could answer for one IP. So each member declares its setting in a {@link
 * StallField}, and this class gives the failure detector the shortest ({@code
 * StallSimTest.theShortestGraceOfAllMembersApplies}).
 *
 * <p>A kernel's reply to a probe can be forged. With a unique service and more than two nodes, the
 * lease is therefore <i>sealed</i>: only authenticated heartbeats renew it.
 */
final class StallTerms {
  private final StepContext step;
  private final MemberTable members;
  private final LinkChecks linkChecks;
  private final UniqueGuard guard;
  private final PeerField<StallField> peerFields =
      new PeerField<>(FieldCodec.STALL, StallField::parse, StallField.OFF);
  private long configuredNanos;
  private boolean sealedLease = true;
  private long membersRevision = -1;
  private StallPolicy policy = StallPolicy.OFF;
  private String policyObstacle = "";
  private Set<MemberId> withoutEcho = Set.of();
  private @Nullable List<Byte> field;

  /**
   * The unique IPs that only their owner announces by BGP. Their one route needs the owner's lease,
   * so the owner gets no grace.
   */
  private Set<ServiceIp> uniqueRoutes = Set.of();

  StallTerms(StepContext step, MemberTable members, LinkChecks linkChecks, UniqueGuard guard) {
    this.step = step;
    this.members = members;
    this.linkChecks = linkChecks;
    this.guard = guard;
  }

  void subscribe(Subscriptions on) {
    on.change(
        Event.StallConfigured.class,
        (it, _, _) -> {
          configuredNanos = it.graceNanos() > step.leaseNanos() ? it.graceNanos() : 0;
          membersRevision = -1;
          encodeField();
        });
    on.change(
        Event.EchoUnanswered.class,
        (it, _, _) -> {
          withoutEcho = it.members();
          membersRevision = -1;
        });
    on.change(Event.LinkSeen.class, (_, _, _) -> linksChanged());
    on.change(Event.LinkAddressed.class, (_, _, _) -> linksChanged());
    on.change(Event.PlanChanged.class, (it, _, _) -> plan(it));
  }

  private void linksChanged() {
    membersRevision = withoutEcho.isEmpty() ? membersRevision : -1;
  }

  /** Follows the members' settings, and tells the detector of a new policy. */
  void update(StepEffects out) {
    if (membersRevision == members.revision()) {
      return;
    }
    encodeField();
    membersRevision = members.revision();
    peerFields.update(members);
    long graceNanos = StallField.shortestNanos(configuredNanos, members, peerFields);
    policyObstacle =
        graceNanos > 0
            ? probeObstacle()
            : StallField.obstacle(configuredNanos, members, peerFields);
    StallPolicy next = graceNanos > 0 ? new StallPolicy(graceNanos, sealedLease) : StallPolicy.OFF;
    if (!next.equals(policy)) {
      policy = next;
      out.frame(new Effect.SetStallPolicy(next));
    }
  }

  /** Returns {@code status} with the grace of a node that owns these IPs. */
  StallStatus describe(StallStatus status, Set<ServiceIp> owned) {
    long grantedNanos = Collections.disjoint(owned, uniqueRoutes) ? policy.graceNanos() : 0;
    String obstacle =
        grantedNanos < policy.graceNanos()
            ? "this node owns a unique IP with an ownerOnly route"
            : policyObstacle;
    return grantedNanos == status.graceNanos() && obstacle.equals(status.obstacle())
        ? status
        : new StallStatus(grantedNanos, obstacle, status.latest());
  }

  private void encodeField() {
    List<MemberId> unprobed =
        withoutEcho.stream()
            .filter(member -> members.members().contains(member) && !isOnLink(member))
            .sorted()
            .toList();
    field = StallField.encode(configuredNanos, unprobed);
  }

  /** Whether an ARP or NDP reply of the member's host would count. */
  private boolean isOnLink(MemberId member) {
    String peer = members.nameOf(member);
    return linkChecks.addressesOf(peer).keySet().stream()
        .anyMatch(link -> !linkChecks.heartbeatsUseOtherLink(peer, link));
  }

  private void plan(Event.PlanChanged changed) {
    List<RoutedService> routed =
        changed.bgp().services().stream().filter(RoutedService::unique).toList();
    uniqueRoutes =
        routed.stream()
            .filter(RoutedService::ownerOnly)
            .flatMap(each -> each.ips().stream())
            .collect(Collectors.toSet());
    boolean unique =
        !routed.isEmpty() || changed.plan().services().stream().anyMatch(ServicePlan::unique);
    // One node of a pair has no quorum, and so cannot take a unique IP from the other.
    sealedLease = unique && changed.plan().expected().size() > 2;
  }

  /**
   * Returns why this node would get no grace, or "". More than half of the observers evict a
   * member, so it needs half of them to reach its host.
   */
  private String probeObstacle() {
    List<String> unable = StallField.unableToProbe(step.node(), peerFields);
    return unable.isEmpty() || 2 * unable.size() <= guard.observerCount()
        ? ""
        : "neither ICMP echo nor ARP reaches this host from " + String.join(" ", unable);
  }

  StallPolicy policy() {
    return policy;
  }

  /** See {@link StallPolicy#sealedLease}. */
  boolean isLeaseSealed() {
    return sealedLease;
  }

  Set<ServiceIp> uniqueRoutes() {
    return uniqueRoutes;
  }

  @Nullable List<Byte> field() {
    return field;
  }
}
