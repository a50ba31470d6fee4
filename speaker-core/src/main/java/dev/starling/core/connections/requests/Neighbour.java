package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;

/**
 * A peer's host, with its address on one of this node's links. The core names one as the target of
 * a probe. A host on two links is two neighbours, because it may fall silent on one of them alone.
 */
public record Neighbour(String node, String link, ServiceIp address) {}
