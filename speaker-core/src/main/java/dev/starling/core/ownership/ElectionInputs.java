package dev.starling.core.ownership;

import dev.starling.core.cluster.QuorumStatus;
import dev.starling.election.NodeFacts;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of this speaker and its group at the election of a step.
 *
 * <p>The pipeline gathers it once, after the parts have updated their state. The election, its
 * claim rules and the parts that prepare it thus all judge the same members and the same quorum.
 *
 * @param facts what the election needs to know of each member, by node name; must not be modified
 * @param self the facts of this node; null if a newer speaker has replaced this one
 * @param usableLinks the link names that are in effect in this speaker's description
 * @param draining whether this speaker is handing its IPs over
 * @param solitude what applies while this speaker has no peer
 * @param described whether every member has sent its description, or the wait for it is over
 * @param resuming whether the peers have answered for this node's IPs during its restart
 */
public record ElectionInputs(
    SortedMap<String, NodeFacts> facts,
    @Nullable NodeFacts self,
    SortedSet<String> usableLinks,
    QuorumStatus quorum,
    boolean draining,
    Solitude solitude,
    boolean described,
    boolean resuming) {}
