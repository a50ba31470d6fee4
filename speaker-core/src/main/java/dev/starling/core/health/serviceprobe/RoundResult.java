package dev.starling.core.health.serviceprobe;

import java.util.Map;

/**
 * The outcome of a {@link ServiceProbeRound}.
 *
 * @param ports lacks those whose SYNs did not all arrive at this node
 * @param remote whether the partner shares no subnet with this node
 */
public record RoundResult(
    long number,
    Map<ServicePort, Observation> ports,
    boolean remote,
    Forwarding forwarding,
    ProxyHealth ownProxy,
    ProxyHealth partnersProxy) {

  /** Which packets for a service's port this node's rules have passed on. */
  public enum Forwarding {
    UNKNOWN,
    ALL,
    /** Another program takes the first packet of each flow, as IPVS does. */
    NO_SYN,
    /** An eBPF proxy takes all packets, or an egress policy drops their copies. */
    NONE
  }

  /** What kube-proxy says of itself. */
  public enum ProxyHealth {
    UNKNOWN,
    HEALTHY,
    UNHEALTHY
  }

  /** Returns the result of a round that has proved nothing. */
  public static RoundResult empty(long number) {
    return new RoundResult(
        number, Map.of(), false, Forwarding.UNKNOWN, ProxyHealth.UNKNOWN, ProxyHealth.UNKNOWN);
  }
}
