/**
 * Who is in the view, what each member has declared, and whether this speaker may act on that.
 * Pure.
 *
 * <p>A <i>view</i> is the list of live speakers on which its <i>members</i> have agreed. The
 * <i>expected</i> nodes are those of the plan, and a <i>quorum</i> is more than half of them. A
 * <i>merge</i> joins the views of a healed partition. A member has a <i>lease</i> while its peers
 * cannot have evicted it. A <i>witness</i> is a host outside the group, usually the router, whose
 * reply shows that a link works.
 *
 * <ul>
 *   <li>What the members declare: {@code MemberTable} and {@code PeerField} for the peers, {@code
 *       LocalMemberState} for this speaker, and {@code DescriptionExchange} between them.
 *   <li>When this speaker may own IPs: {@code Settling} at its start, and {@code DrainState} at its
 *       end.
 *   <li>Whether its side of a partition may claim: {@code QuorumTracker} and {@code MergeHoldDown}.
 *   <li>Whether a lone speaker is cut off: {@code IsolationDetector}, with {@code WitnessMonitor}
 *       and {@code NeighbourMonitor}.
 *   <li>When a unique IP may move in a large cluster: {@code UniqueGuard}, with {@code ViewChain}
 *       and {@code DepartedMember}.
 * </ul>
 *
 * <p>The smaller group yields in a merge; view ids cannot decide that, because a minority goes
 * through more views. It probes the segment again, but with more than 500 IPs it releases all,
 * because the probes would prolong the overlap.
 *
 * <p>A speaker with a provisional claim does not repeat its announcements each minute. It leaves
 * the last owner's probes unanswered, so that the owner releases nothing when the uplink returns.
 * If the witness returns and no peer shows up within 1.5 s, the claim becomes an ordinary one, and
 * the speaker announces it again for the router.
 */
@NullMarked
package dev.starling.core.cluster;

import org.jspecify.annotations.NullMarked;
