package dev.starling.core.connections.balance.buckets;

import dev.starling.election.ServiceIp;

/**
 * A real client's TCP handshake with a balanced IP, which this node has given to {@code node}. The
 * kernel's edge reports a sample of them. From it the core finds a peer that passes every probe but
 * fails real clients, and stops giving it flows.
 */
public record Handshake(
    ServiceIp client, int clientPort, ServiceIp ip, int port, String node, boolean completed) {}
