package dev.starling.core.ownership.damping;

import dev.starling.election.ServiceIp;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Who takes new flows of balanced IPs.
 *
 * @param own the IPs of which this node has a share
 * @param peers tests whether a peer has any share
 * @param divided tests whether this node owns a balanced IP, and so decides about shares
 */
public record Shares(Set<ServiceIp> own, Predicate<String> peers, BooleanSupplier divided) {}
