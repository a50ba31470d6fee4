package dev.starling.core.step.links;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.SortedSet;

/**
 * The reasons why this node would serve some IPs badly, although it has a usable link. It should
 * own those IPs only if no other node can. {@code LinkTable} finds the reasons, and {@code
 * PeerMessageCodec.prefixesOf} puts them into the speaker's description.
 *
 * @param lostSubnets the subnets with service IPs that the node has reached only by a link that is
 *     down
 * @param lackingCard the IPs of each service that names a card for each IP, if one of those cards
 *     does not work here
 * @param failingLinkCheck prefixes that cover the IPs whose links are up but fail a link check, and
 *     no other IP of this node
 */
public record Impairments(
    SortedSet<Subnet> lostSubnets,
    List<SortedSet<ServiceIp>> lackingCard,
    SortedSet<Subnet> failingLinkCheck) {}
