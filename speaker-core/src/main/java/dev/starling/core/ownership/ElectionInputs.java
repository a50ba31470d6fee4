package dev.starling.core.ownership;

import dev.starling.core.cluster.QuorumStatus;
import dev.starling.core.cluster.WeakEvidence;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of this speaker and its group at the election of a step.
 *
 * @param facts what the election needs to know of each member, by node name; must not be modified
 * @param self the facts of this node; null if a newer speaker has replaced this one
 * @param usableLinks the link names that are in effect in this speaker's description
 * @param draining whether this speaker is handing its IPs over
 * @param awaitsHellos whether this speaker is alone and waits for replies to its last hello
 * @param keepsOwnIps whether it has just lost its last peers, and keeps its IPs without a probe
 * @param lacksWitness whether this speaker is alone and may claim although its witness is silent
 * @param weak what the replies of other neighbours allow a lone speaker
 * @param described whether every member has sent its description, or the wait for it is over
 * @param spreading the new IPs that the even spread is expected to give to another node
 * @param resuming whether the peers have answered for this node's IPs during its restart
 * @param awaitingRules the new IPs that the service proxy has no rule for yet
 */
public record ElectionInputs(
    SortedMap<String, NodeFacts> facts,
    @Nullable NodeFacts self,
    SortedSet<String> usableLinks,
    QuorumStatus quorum,
    boolean draining,
    boolean awaitsHellos,
    boolean keepsOwnIps,
    boolean lacksWitness,
    WeakEvidence weak,
    boolean described,
    SortedSet<ServiceIp> spreading,
    boolean resuming,
    Set<ServiceIp> awaitingRules) {}
