package dev.starling.core.connections.requests;

import dev.starling.election.ServiceIp;

/** A peer's host, with its address on one of this node's links. */
public record Neighbour(String node, String link, ServiceIp address) {}
