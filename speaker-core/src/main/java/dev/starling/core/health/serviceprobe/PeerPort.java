package dev.starling.core.health.serviceprobe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.election.ServiceIp;

/**
 * A service's port on a peer.
 *
 * @param address the peer's own, on the link with {@code mac}
 */
public record PeerPort(ServicePort port, MacAddress mac, ServiceIp address) {}
