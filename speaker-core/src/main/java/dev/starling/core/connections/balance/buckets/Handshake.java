package dev.starling.core.connections.balance.buckets;

import dev.starling.election.ServiceIp;

/** A real client's TCP handshake with a balanced IP, which this node has given to {@code node}. */
public record Handshake(
    ServiceIp client, int clientPort, ServiceIp ip, int port, String node, boolean completed) {}
