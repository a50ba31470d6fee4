package dev.starling.kube.model;

import java.util.List;

/**
 * What a Service's spec says about the traffic that it takes. Announcing an IP needs none of it.
 * The planners for service probes, ping, cordons and balancing do: a UDP port, for example, keeps
 * an IP on a cordoned node, because a move would give each UDP session another Pod.
 *
 * <p>Many Services have the same ports, so the reader shares equal instances.
 *
 * @param ports those of TCP and UDP. One more than {@link #PORTS_MAX} is kept, to show the excess
 * @param clientAffinity whether the Service has {@code sessionAffinity: ClientIP}
 * @param sourceRanges {@code loadBalancerSourceRanges}, unvalidated
 */
public record ServiceTraffic(List<Port> ports, boolean clientAffinity, List<String> sourceRanges) {
  /** The most ports that are known completely. */
  public static final int PORTS_MAX = 1_000;

  public static final ServiceTraffic NONE =
      new ServiceTraffic(List.of(), /* clientAffinity= */ false, List.of());

  /** A TCP or UDP port. */
  public record Port(boolean udp, int number) {}

  public ServiceTraffic {
    ports = List.copyOf(ports.subList(0, Math.min(ports.size(), PORTS_MAX + 1)));
    sourceRanges = List.copyOf(sourceRanges);
  }
}
