package dev.starling.core.announce.l2;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.ledger.Evidence;
import dev.starling.core.step.Part;
import dev.starling.core.step.Subscriptions;
import java.util.stream.Stream;

/**
 * Learns from the segment which IPs the nodes outside the view serve.
 *
 * <p>Suppose that n3's firewall drops the speakers' datagrams, and an IP moves from n1 to n2
 * meanwhile. No view tells n3 of that move, but n2's gratuitous ARP does. Without it n3 would take
 * n1 for the last owner, and would not let n2 go first when the network returns.
 */
public record OutsideClaims(MemberTable members, OwnerTable table, NodeRecords nodes)
    implements Part {
  @Override
  public void subscribe(Subscriptions on) {
    on.report(Event.ForeignClaim.class, (it, _, _) -> it.states() && record(it));
  }

  /** Returns whether the claim comes from outside the view. */
  private boolean record(Event.ForeignClaim claim) {
    if (members.memberWithMac(claim.mac()) != null) {
      return false;
    }
    for (DescribedHost host : nodes.hosts()) {
      if (host.hasMac(claim.mac()) && table.serviceOf(claim.ip()) != null) {
        // That node has the whole service, even if its file lacks one of the IPs.
        Stream.concat(Stream.of(claim.ip()), table.standings().together(claim.ip()).stream())
            .map(
                ip ->
                    new Evidence.AnnouncedOutside(ip, host.node(), !table.owners().containsKey(ip)))
            .forEach(table.tenures::apply);
      }
    }
    return true;
  }
}
