/**
 * Lets a node keep its IPs while its speaker restarts. The node that would take an IP over answers
 * with the absent node's MAC address instead (docs/explanation/design-ownership.md). Pure.
 *
 * <p>While a proxy is stalled, its observers answer in its place, unless the IP is unique. If the
 * proxy restarts too, a host that has missed the first restart cannot tell the two nodes' IPs
 * apart, and answers only for those on which the proxy has a hold.
 *
 * <p>A new speaker knows its IPs from the restart file, or else from its peers' declarations. The
 * rank does not identify the last owner, because an unhealthy node can rank first. If the speaker
 * ranks first for an undeclared IP, it neither claims that IP nor answers for it until the proxy
 * returns.
 *
 * <p>A speaker that cannot tell a restart from a stop assumes a stop. That mistake only costs a
 * move, whereas the opposite one would leave the IPs on a node that is going away.
 */
@NullMarked
package dev.starling.core.absence.restart;

import org.jspecify.annotations.NullMarked;
