package dev.starling.core.absence.stall;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells from the segment that silent peers are not stalled, but run in a view without this speaker.
 *
 * <p>A peer whose speaker is silent while its host answers counts as stalled, and stays in the view
 * for the stall grace of some seconds. But suppose that n2 and n3 have evicted n1. They stop
 * sending to n1, and their hosts still answer, so to n1 both look stalled. n1 would keep its old
 * view for the whole grace, and go on answering for IPs that n2 has claimed. A stalled speaker
 * announces nothing, however. So if a silent peer announces an IP of n1, or one of another stalled
 * peer, n1 concludes that it is evicted, and {@link StallGrace} ends the graces. See {@code
 * ClusterSimTest.anEvictedOwnerDoesNotTakeItsPeersForStalled}.
 */
final class EvictionSigns {
  /** An announcement of an IP by a member that is not its owner here. */
  private record Takeover(MemberId member, ServiceIp ip, long nanos) {}

  private final StepContext step;
  private final MemberTable members;
  private final OwnerTable table;
  private final Map<MemberId, SilentPeer> silent;

  /** The last takeover of an IP of this node, and the last of any other. */
  private final Map<Boolean, Takeover> takeovers = new TreeMap<>();

  private long evictedNanos = Instants.NEVER;

  EvictionSigns(
      StepContext step, MemberTable members, OwnerTable table, Map<MemberId, SilentPeer> silent) {
    this.step = step;
    this.members = members;
    this.table = table;
    this.silent = silent;
  }

  /** Records a member's announcement, if it has taken the IP from another node. */
  void announced(MemberId member, ServiceIp ip, long nowNanos) {
    // A member that settles after a merge still announces its old IPs.
    if (members.descriptionOf(member).settled() && isOwnedByAnother(ip, member)) {
      takeovers.put(isOwn(ip), new Takeover(member, ip, nowNanos));
    }
  }

  /**
   * Forgets the takeovers, because they show only the eviction that this merge has ended. Otherwise
   * they would end the grace of a peer that stalls just afterwards.
   */
  void merged() {
    takeovers.clear();
  }

  /**
   * Returns whether this speaker counts as evicted now.
   *
   * @param unheard whether the link checks show that no peer hears it
   * @param unobserved whether it may not observe its successor, as in a large cluster
   */
  boolean review(boolean unheard, boolean unobserved, long nowNanos) {
    if (unheard || takeovers.values().stream().anyMatch(it -> shows(it, unobserved, nowNanos))) {
      evictedNanos = nowNanos;
    }
    // The peers fall silent one by one.
    return evictedNanos != Instants.NEVER && nowNanos - evictedNanos < step.leaseNanos();
  }

  private boolean shows(Takeover takeover, boolean unobserved, long nowNanos) {
    boolean bySilent = silent.containsKey(takeover.member);
    String owner = table.owners().get(takeover.ip);
    // The failover from a dead host needs no view without this speaker.
    boolean ownerLives =
        silent.values().stream().anyMatch(it -> it.stalled && it.node.equals(owner));
    return nowNanos - takeover.nanos < 2 * step.leaseNanos()
        && (isOwn(takeover.ip) ? bySilent || unobserved : bySilent && ownerLives)
        && isOwnedByAnother(takeover.ip, takeover.member);
  }

  private boolean isOwn(ServiceIp ip) {
    return step.node().equals(table.owners().get(ip));
  }

  private boolean isOwnedByAnother(ServiceIp ip, MemberId member) {
    String owner = table.owners().get(ip);
    return owner != null && !owner.equals(members.nameOf(member));
  }
}
