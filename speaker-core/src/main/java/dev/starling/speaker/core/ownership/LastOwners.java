package dev.starling.speaker.core.ownership;

import dev.starling.election.ServiceIp;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Remembers which IPs this node served last, and applies a {@link HeadStart} to the others. */
final class LastOwners {
  private final String node;
  private final OwnerTable table;
  private final Set<ServiceIp> own = new HashSet<>();

  /** The owners before the disturbance. A view without a lease names owners that serve nothing. */
  private Map<ServiceIp, String> undisturbed = Map.of();

  private long election;
  private boolean trusted;

  LastOwners(String node, OwnerTable table) {
    this.node = node;
    this.table = table;
  }

  /**
   * Follows the elections.
   *
   * @param settled false while this speaker's election gives its IPs to nodes that wait for it
   * @param connected whether this speaker may claim, and gives no head start to all absent nodes
   */
  void update(Assignment assignment, boolean leased, boolean settled, boolean connected) {
    undisturbed = leased && settled && connected ? assignment.owners() : undisturbed;
    if (!leased) {
      trusted = false;
    } else if (assignment.election() != election || trusted != settled) {
      election = assignment.election();
      trusted = settled;
      own.removeIf(
          ip -> table.serviceOf(ip) == null || (settled && assignment.owners().containsKey(ip)));
      own.addAll(assignment.owned().keySet());
    }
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
    if (awaited.allAbsent() && previous == null && !node.equals(last)) {
      String before = undisturbed.get(want.ip());
      last = before == null || members.contains(before) ? last : before;
    }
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
    if (own.contains(ip)) {
      return node;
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
