package dev.starling.netfilter;

import dev.starling.election.ServiceIp;

/**
 * The flows to a service IP.
 *
 * @param port 0 for all TCP and UDP ports
 */
public record ServiceFlows(ServiceIp ip, boolean udp, int port) {
  /** Returns the flows to any TCP or UDP port of {@code ip}. */
  public static ServiceFlows toAllPorts(ServiceIp ip) {
    return new ServiceFlows(ip, /* udp= */ false, 0);
  }
}
