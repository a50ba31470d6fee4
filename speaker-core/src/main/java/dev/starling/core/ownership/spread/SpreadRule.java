package dev.starling.core.ownership.spread;

import dev.starling.core.Silence;
import dev.starling.core.ownership.ClaimRule;
import dev.starling.core.ownership.Proposal;
import dev.starling.election.ServiceIp;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the winner of the hash from claiming a new IP that the even spread will give to another
 * node. Suppose that n1 wins a new IP by hash, but n2 has the fewest IPs. Without this rule n1
 * would announce the IP, and lose it to n2 a moment later: a needless move for the first clients.
 *
 * @param ips the new IPs that another node is expected to take
 */
public record SpreadRule(SortedSet<ServiceIp> ips) implements ClaimRule {
  @Override
  public @Nullable Silence objection(Proposal proposal) {
    return proposal.isLocalGain() && ips.contains(proposal.ip()) ? Silence.SPREADING : null;
  }
}
