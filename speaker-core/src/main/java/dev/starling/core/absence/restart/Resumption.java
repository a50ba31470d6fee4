package dev.starling.core.absence.restart;

import dev.starling.core.RestartState;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.cluster.nodes.InGrace;
import dev.starling.core.ownership.IpRanking;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a restarted speaker gets its IPs back.
 *
 * <p>Suppose that n1 took an IP when the preferred n2 failed, and <i>holds</i> it because the
 * failback is not due. n1's speaker then restarts. The new speaker knows nothing of the hold, so
 * the election would give the IP to n2, and the restart would move it after all. The speaker
 * therefore learns its IPs from the restart file that its predecessor wrote, and from the peers
 * that kept them for it, and takes over their holds. See {@code
 * RestartSimTest.aRollingRestartMovesNoIpAndKeepsTheAddresses}.
 *
 * <p>Until it has settled, its own election names a peer as the owner of those IPs. If that peer
 * restarts just then, this speaker must not grant it a grace for them ({@link #excludeOwnIps});
 * {@code RestartSimTest.aSpeakerWithoutARestartFileResumesItsIpsAlthoughTheirProxyRestarts} shows
 * that.
 */
final class Resumption {
  private final StepContext step;
  private final MemberTable members;
  private final LocalMemberState local;
  private final OwnerTable table;
  private final Placement placement;
  private final long nodeHash;

  /** The previous speaker's state, until this one has settled. */
  private @Nullable RestartState restored;

  /** Whether a peer declares a grace of this node now. */
  private boolean honoured;

  /** What those peers keep for this node. */
  private Set<ServiceIp> holdsFromPeers = Set.of();

  /** The same, and those that the peers have dropped just because this speaker has settled. */
  private final Set<ServiceIp> declaredOwn = new HashSet<>();

  /** Like {@link #honoured}, but it lasts until this speaker's settling is in effect. */
  private boolean resuming;

  /** Whether all peers were starting too, so that none can have claimed this node's IPs. */
  private boolean sawNoCandidate;

  private boolean hasSettled;

  Resumption(StepContext step, LocalNode self, OwnerTable table, Placement placement) {
    this.step = step;
    this.table = table;
    this.placement = placement;
    members = self.members();
    local = self.own();
    nodeHash = MemberId.hash(step.node());
  }

  void restore(RestartState state) {
    restored = state;
    placement.restoreHashKeys(state.hashKeys());
    for (RestartState.Peer peer : state.peers()) {
      table.tenures.apply(new Evidence.Restored(peer.node(), peer.owned()));
    }
    inherit();
  }

  /** Reads the peers' changed declarations. */
  void declared(PeerField<RestartField> peers) {
    List<List<ServiceIp>> ours =
        peers.all().map(each -> each.absent().get(nodeHash)).filter(Objects::nonNull).toList();
    if (!honoured && !ours.isEmpty() && restored != null) {
      // Until this speaker settles, its election names the proxy, which has never served.
      table.tenures.apply(new Evidence.KeptFor(step.node(), restored.owned()));
    }
    honoured = !ours.isEmpty();
    sawNoCandidate |= restored != null && haveAllPeersJustStarted();
    holdsFromPeers = ours.stream().flatMap(List::stream).collect(Collectors.toSet());
    if (!resuming || !local.wanted().settled()) {
      declaredOwn.clear();
    }
    declaredOwn.addAll(holdsFromPeers);
    List<ServiceIp> unknown =
        holdsFromPeers.stream().filter(ip -> !hasSettled && !table.ledger.isCertain(ip)).toList();
    table.tenures.apply(new Evidence.KeptFor(step.node(), unknown));
    inherit();
  }

  /** Follows this speaker's own settling. Call it in each step. */
  void update() {
    if (!hasSettled && local.effective().settled()) {
      hasSettled = true;
      restored = null;
      inherit();
    }
    // The peers end the grace when they learn that this speaker has settled, before it claims.
    resuming = local.wanted().settled() ? resuming && !local.effective().settled() : honoured;
  }

  /**
   * Until this speaker settles, its election gives its own IPs to a peer. That peer has not served
   * them if it is their proxy, or has started beside this speaker and claimed none.
   */
  void excludeOwnIps(InGrace peer) {
    Set<ServiceIp> held = Set.copyOf(peer.departure().held());
    if (restored == null && resuming && hasJustLeft(peer)) {
      inferOwnIps(peer, held);
    }
    if (restored == null || !(resuming || sawNoCandidate)) {
      return;
    }
    restored.owned().stream()
        .filter(ip -> resuming || (!held.contains(ip) && !table.ledger.isCertain(ip)))
        .forEach(peer.moved::add);
  }

  /** Without a restart file, only the peers' declarations show which IPs are this node's. */
  private void inferOwnIps(InGrace peer, Set<ServiceIp> held) {
    declaredOwn.stream().filter(ip -> !held.contains(ip)).forEach(peer.moved::add);
    // An older proxy or a full field omits IPs, and an answer for one would give it two hosts. So
    // this speaker stays silent where it ranks first, or may do so after its first checks.
    Set<ServiceIp> served = new HashSet<>(held);
    if (!placement.awaitsFirstResults()) {
      table.rankings().values().stream()
          .filter(it -> !ranksBefore(it, peer))
          .forEach(it -> served.add(it.ip()));
    }
    peer.isKnownToServe = served::contains;
  }

  private boolean ranksBefore(IpRanking ranking, InGrace peer) {
    return ranking.demand().eligibility().of(step.node()) != null
        && ranking.precedes(step.node(), peer.node());
  }

  boolean hasJustLeft(InGrace peer) {
    return step.viewChange().leavers().containsKey(peer.node());
  }

  private boolean haveAllPeersJustStarted() {
    return !members.others().isEmpty()
        && members.hasAllFields()
        && members.others().stream().noneMatch(it -> members.descriptionOf(it).settled());
  }

  /** Gives this node a hold on each IP that the file or a peer names. */
  private void inherit() {
    Set<ServiceIp> ips = new HashSet<>(holdsFromPeers);
    ips.addAll(restored == null ? List.of() : restored.owned());
    placement.inherit(ips);
  }

  @Nullable RestartState stored() {
    return restored;
  }

  boolean isHonoured() {
    return honoured;
  }

  boolean isResuming() {
    return resuming;
  }

  boolean hasSettled() {
    return hasSettled;
  }
}
