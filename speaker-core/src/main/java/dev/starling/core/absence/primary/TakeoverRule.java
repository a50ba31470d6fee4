package dev.starling.core.absence.primary;

import dev.starling.core.Silence;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.Proposal;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delays this node's claim while another host may be the primary, or may soon resume.
 *
 * @param kept the IPs for which this host is still the primary, so that a claim promotes nothing
 * @param undemoted the IPs whose demotion has failed on this host
 * @param mayKeep whether this side may keep a primary
 * @param winsTie whether it may make one without a quorum
 */
record TakeoverRule(
    String node,
    Map<ServiceIp, Takeover> takeovers,
    Set<ServiceIp> kept,
    Set<ServiceIp> undemoted,
    boolean mayKeep,
    boolean hasQuorum,
    boolean winsTie,
    List<Rival> rivals)
    implements ClaimRule {
  @Override
  public @Nullable Silence objection(Proposal proposal) {
    ServiceIp ip = proposal.ip();
    Takeover takeover = takeovers.get(ip);
    if (takeover == null) {
      return null;
    }
    boolean keeps =
        !proposal.isLocalGain() || proposal.together().stream().anyMatch(kept::contains);
    // The fault that impairs this node may also hide its peer, which then reaches the witness too.
    boolean mayPromote = hasQuorum || (winsTie && !proposal.isImpaired());
    if (takeover.promotes() && !(keeps ? mayKeep : mayPromote)) {
      return Silence.NO_MAJORITY;
    }
    if (!proposal.isLocal()) {
      return takeover.isOrdered() && isBlocked(proposal.winner(), ip, takeover)
          ? Silence.DEMOTION_FAILED
          : null;
    }
    for (int i = 0; !keeps && i < rivals.size(); i++) {
      Rival rival = rivals.get(i);
      // The rival's file may list another IP of the service, or still allow that node.
      for (ServiceIp each : proposal.together()) {
        Silence reason = rival.objection(each, takeover);
        if (reason != null
            && (rival.declared().has(each)
                || proposal.service().eligibility().of(rival.node()) != null)) {
          return reason;
        }
      }
    }
    return null;
  }

  /** A failed demotion may last, so each node's status must show that the winner does not serve. */
  private boolean isBlocked(String winner, ServiceIp ip, Takeover takeover) {
    boolean blocked = undemoted.contains(ip) && !kept.contains(ip);
    for (Rival rival : rivals) {
      if (!rival.node().equals(winner)) {
        blocked |= rival.objection(ip, takeover) == Silence.DEMOTION_FAILED;
      } else if (rival.declared().has(ip)) {
        return false;
      }
    }
    return blocked;
  }

  /** A primary that could not be demoted gets its IP back, unless there is another one. */
  @Override
  public @Nullable String incumbent(ServiceIp ip) {
    if (!takeovers.containsKey(ip)) {
      return null;
    }
    String found = undemoted.contains(ip) ? node : null;
    for (Rival rival : rivals) {
      if (rival.presence().isMember() && rival.declared().has(ip)) {
        if (found != null || kept.contains(ip) || !rival.declared().isUndemoted(ip)) {
          return null;
        }
        found = rival.node();
      }
    }
    return found;
  }
}
