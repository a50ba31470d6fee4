package dev.starling.speaker.core.ownership;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Silence;
import org.jspecify.annotations.Nullable;

/** Leaves an IP that this node wins free for its last owner, during a {@link HeadStart}. */
record LastOwners(HeadStart.Awaited awaited) implements ClaimRule {
  @Override
  public @Nullable Silence objection(Proposal proposal) {
    return proposal.isLocalGain() && defers(proposal) ? Silence.AWAITING_OWNER : null;
  }

  /** The segment is probed during a head start, to learn whether the last owner has resumed. */
  @Override
  public boolean allowsProbes() {
    return true;
  }

  private boolean defers(Proposal proposal) {
    if (awaited.equals(HeadStart.Awaited.NONE)) {
      return false;
    }
    Proposal.Round round = proposal.round;
    OwnerTable table = round.table();
    IpRanking ranking = proposal.ranking;
    String last = lastOwner(table, ranking.ip(), proposal.previous);
    if (last == null || !round.facts().containsKey(last)) {
      if (awaited.allAbsent()
          || awaited.stalled().stream().anyMatch(each -> each.ips.contains(ranking.ip()))
          || (last == null ? !awaited.absent().isEmpty() : awaited.absent().contains(last))) {
        return true;
      }
    }
    if (isForASettlingPeer(round, ranking, last) || isForARestartingPeer(round, ranking, last)) {
      return true;
    }
    // Wait also if a settling peer is awaited for another IP of the same `together` service; that
    // peer's settings file may lack this IP.
    return table.isRefused(ranking.ip())
        && table.standings().together(ranking.ip()).stream()
            .map(ip -> table.rankings().get(ip))
            .anyMatch(
                other ->
                    other != null
                        && isForASettlingPeer(round, other, lastOwner(table, other.ip(), null)));
  }

  private static @Nullable String lastOwner(
      OwnerTable table, ServiceIp ip, @Nullable String previous) {
    String served = table.lastServedBy(ip);
    if (served != null) {
      return served;
    }
    return previous == null ? table.lastOwnerBefore(ip) : previous;
  }

  /*
   * Whether the IP's last owner is restarting, or a peer that has just started declares the IP as
   * its own. That peer is not awaited if it was the last owner, because its grace has then ended.
   */
  private boolean isForARestartingPeer(
      Proposal.Round round, IpRanking ranking, @Nullable String last) {
    if (last != null && awaited.restarting().contains(last)) {
      return ranking.demand().eligibility().of(last) != null;
    }
    if (round.table().lastServedBy(ranking.ip()) == null
        && isOutrankedByRestarting(round, ranking)) {
      return true;
    }
    return awaited.starting().stream()
        .anyMatch(
            peer ->
                !peer.equals(last)
                    && !round.node().equals(last)
                    && ranking.demand().eligibility().of(peer) != null
                    && round.table().standings().isHeldBy(peer, ranking.ip()));
  }

  /* A speaker that has started after a crash knows no last owner, and so goes by the ranking. */
  private boolean isOutrankedByRestarting(Proposal.Round round, IpRanking ranking) {
    return ranking.order().stream()
        .takeWhile(each -> !each.equals(round.node()))
        .filter(peer -> awaited.restarting().contains(peer) && awaited.starting().contains(peer))
        .anyMatch(peer -> ranking.demand().eligibility().of(peer) != null);
  }

  /*
   * Whether a better-ranked peer that settles again is awaited for the IP: it was the last owner,
   * declares the IP as its own, or has only just begun to settle. The third case does not delay
   * this node if it was the last owner itself.
   */
  private boolean isForASettlingPeer(
      Proposal.Round round, IpRanking ranking, @Nullable String last) {
    return !awaited.settling().isEmpty()
        && ranking.order().stream()
            .takeWhile(each -> !each.equals(round.node()))
            .filter(peer -> awaited.settling().contains(peer))
            .filter(peer -> ranking.demand().eligibility().of(peer) != null)
            .anyMatch(
                peer ->
                    peer.equals(last)
                        || round.table().standings().isHeldBy(peer, ranking.ip())
                        || (awaited.arriving().contains(peer) && !round.node().equals(last)));
  }
}
