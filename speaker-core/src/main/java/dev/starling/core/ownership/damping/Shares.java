package dev.starling.core.ownership.damping;

import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Which nodes get new flows of an IP without owning it, as with load balancing.
 *
 * <p>Such a node can fail without any IP moving, and still disturb clients each time that it loses
 * and regains its share. The failback damping reads this record, so that it counts those failures
 * too.
 *
 * @param own the IPs of which this node has a share
 * @param peers tests whether a peer has any share
 * @param divided tests whether this node owns a balanced IP, and so decides about shares
 */
public record Shares(Set<ServiceIp> own, Predicate<String> peers, BooleanSupplier divided) {}
