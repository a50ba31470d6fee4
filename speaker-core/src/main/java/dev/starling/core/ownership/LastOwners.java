package dev.starling.core.ownership;

import dev.starling.core.Silence;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.core.ownership.ledger.Reservation.Reason;
import dev.starling.election.ServiceIp;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claim rule that leaves an IP free for a node that may return for it.
 *
 * <p>Suppose that n2 wins an IP only because its owner n1 is briefly away: n1 settles after a
 * merge, or n2 itself was cut off. Other parts then make a {@link Reservation} for n1. This rule
 * decides which IPs each kind of reservation covers, and keeps this node from gaining those.
 * Without it, the IP would move to n2 although n1 never failed, and its connections would break.
 * The rule takes no IP from a node that has it, and each reservation ends by itself. See {@code
 * LastOwnerSimTest}.
 *
 * @param pastHeadStart the IPs for which this speaker has reconnected long enough ago
 */
record LastOwners(Set<Reservation> reservations, Set<ServiceIp> pastHeadStart)
    implements ClaimRule {
  @Override
  public @Nullable Silence objection(Proposal proposal) {
    return !reservations.isEmpty() && proposal.isLocalGain() && find(proposal) != null
        ? Silence.AWAITING_OWNER
        : null;
  }

  /** The segment is probed meanwhile, to learn whether the last owner has resumed. */
  @Override
  public boolean allowsProbes() {
    return true;
  }

  /** Returns a reservation that covers the IP. */
  @Nullable Reservation find(Proposal proposal) {
    for (Reservation each : reservations) {
      if (covers(each, proposal.round, proposal.ranking) || coversCompanion(each, proposal)) {
        return each;
      }
    }
    return null;
  }

  private boolean covers(Reservation reservation, Proposal.Round round, IpRanking ranking) {
    OwnerTable table = round.table();
    ServiceIp ip = ranking.ip();
    String peer = reservation.node();
    String last = table.ledger.lastOwner(ip);
    boolean away = last == null || !round.facts().containsKey(last);
    boolean eligible = ranking.demand().eligibility().of(peer) != null;
    return switch (reservation.reason()) {
      case RECONNECTED -> away && !pastHeadStart.contains(ip);
      case ABSENT -> away && (last == null || peer.equals(last));
      case RESETTLING ->
          eligible
              && (peer.equals(last) || table.standings().isHeldBy(peer, ip))
              && ranking.precedes(peer, round.node());
    };
  }

  /* A returning peer may lack this IP in its file, and own the rest of its `together` service. */
  private boolean coversCompanion(Reservation reservation, Proposal proposal) {
    OwnerTable table = proposal.round.table();
    return reservation.reason() == Reason.RESETTLING
        && table.isRefused(proposal.ip())
        && table.standings().together(proposal.ip()).stream()
            .map(ip -> table.rankings().get(ip))
            .anyMatch(other -> other != null && covers(reservation, proposal.round, other));
  }
}
