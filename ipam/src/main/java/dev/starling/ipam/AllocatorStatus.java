package dev.starling.ipam;

import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.Usage;
import java.util.List;
import java.util.SortedMap;

/**
 * The state of one speaker's allocator. Only the leader has pools and findings.
 *
 * @param waitingFor why an allocator with a role does not act, as a clause; empty if it does
 * @param metallbRuns whether it waits because MetalLB's controller runs
 * @param poolFaults what is wrong with each faulty pool, by name
 * @param findings sorted by Service; at most one for each
 * @param assigned writes that gave a Service an IP
 * @param withdrawn writes that took an IP from a Service
 * @param failed requests that were refused or not answered
 */
public record AllocatorStatus(
    AllocatorRole role,
    String waitingFor,
    boolean metallbRuns,
    SortedMap<String, Usage> pools,
    SortedMap<String, String> poolFaults,
    List<AssignmentFinding> findings,
    long assigned,
    long withdrawn,
    long failed) {}
