/**
 * Decides which service IPs this node owns. It does not know how an IP is announced: that is the
 * job of an {@code Advertiser}. Pure. LastOwnerSimTest and MixedSimTest cover head starts.
 *
 * <p>Beyond the head starts in docs/explanation/failover.md, an evicted owner that answers a lone
 * node at once gets 2 s. The owner gets 0.5 s when a third node's firewall opens after that node
 * has evicted its peers. Once it has resumed one IP, it has at least 0.5 s for the others.
 *
 * <p>After a merge, the smaller side keeps its IPs for up to 0.4 s while it settles again. In a
 * pair one late peer delays that, so the owner keeps them for up to 3 s, but releases an IP that
 * another host announces.
 */
@NullMarked
package dev.starling.core.ownership;

import org.jspecify.annotations.NullMarked;
