package dev.starling.speaker.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies a {@link HeadStart} to the IPs that this node wins. */
final class LastOwners {
  private final String node;
  private final OwnerTable table;

  LastOwners(String node, OwnerTable table) {
    this.node = node;
    this.table = table;
    table.resumeBy((owner, ip) -> owner.equals(node) && node.equals(table.lastServedBy(ip)));
  }

  /**
   * Whether this node, which has won an IP, leaves it free for another.
   *
   * @param previous the owner by the election before
   */
  boolean defers(
      OwnerTable.Wanted want,
      @Nullable String previous,
      HeadStart.Awaited awaited,
      Set<String> members) {
    if (awaited.equals(HeadStart.Awaited.NONE)) {
      return false;
    }
    String last = lastOwner(want.ip(), previous);
    if (last == null || !members.contains(last)) {
      if (awaited.allAbsent()
          || awaited.stalled().stream().anyMatch(each -> each.ips.contains(want.ip()))
          || (last == null ? !awaited.absent().isEmpty() : awaited.absent().contains(last))) {
        return true;
      }
    }
    if (isForASettlingPeer(want, last, awaited) || isForARestartingPeer(want, last, awaited)) {
      return true;
    }
    // The peer's file may lack this IP of a together service, and have the others.
    return table.isRefused(want.ip())
        && table.standings().together(want.ip()).stream()
            .map(ip -> table.wanted().get(ip))
            .anyMatch(
                other ->
                    other != null
                        && isForASettlingPeer(other, lastOwner(other.ip(), null), awaited));
  }

  private @Nullable String lastOwner(ServiceIp ip, @Nullable String previous) {
    String served = table.lastServedBy(ip);
    if (served != null) {
      return served;
    }
    return previous == null ? table.lastOwnerBefore(ip) : previous;
  }

  /* If this speaker knew the holder as the owner, a grace has run and ended. */
  private boolean isForARestartingPeer(
      OwnerTable.Wanted want, @Nullable String last, HeadStart.Awaited awaited) {
    if (last != null && awaited.restarting().contains(last)) {
      return want.demand().eligibility().of(last) != null;
    }
    return awaited.starting().stream()
        .anyMatch(
            peer ->
                !peer.equals(last)
                    && !node.equals(last)
                    && want.demand().eligibility().of(peer) != null
                    && table.standings().isHeldBy(peer, want.ip()));
  }

  /* The last owner resumes at once, unless the peer has served the IP meanwhile. */
  private boolean isForASettlingPeer(
      OwnerTable.Wanted want, @Nullable String last, HeadStart.Awaited awaited) {
    return !awaited.settling().isEmpty()
        && want.order().stream()
            .takeWhile(each -> !each.equals(node))
            .filter(peer -> awaited.settling().contains(peer))
            .filter(peer -> want.demand().eligibility().of(peer) != null)
            .anyMatch(
                peer ->
                    peer.equals(last)
                        || table.standings().isHeldBy(peer, want.ip())
                        || (awaited.arriving().contains(peer) && !node.equals(last)));
  }
}
