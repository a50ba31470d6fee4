package dev.starling.core.ownership;

import dev.starling.core.cluster.WeakEvidence;

/**
 * What the election must know of a speaker that has no peer in its view.
 *
 * <p>Such a speaker cannot tell whether its peers have died, or whether it has been cut off. In the
 * first case it must serve all IPs, and in the second none. The package {@code cluster} gathers the
 * evidence, and this record passes it to the claim rules and the probes of the segment.
 *
 * @param awaitsHellos whether this speaker is alone and waits for replies to its last hello
 * @param keepsOwnIps whether it has just lost its last peers, and keeps its IPs without a probe
 * @param lacksWitness whether this speaker is alone and may claim although its witness is silent
 * @param weak what the replies of other neighbours allow a lone speaker
 */
public record Solitude(
    boolean awaitsHellos, boolean keepsOwnIps, boolean lacksWitness, WeakEvidence weak) {}
