package dev.starling.kube.model;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * What a Service's spec says about the traffic that it takes. Announcing an IP needs none of it.
 * The planners for service probes, ping, cordons and balancing do: a UDP port, for example, keeps
 * an IP on a cordoned node, because a move would give each UDP session another Pod.
 *
 * <p>Many Services have the same ports, so the reader shares equal lists of them.
 *
 * @param ports those of TCP and UDP. One more than {@link #PORTS_MAX} is kept, to show the excess
 * @param clientAffinity whether the Service has {@code sessionAffinity: ClientIP}
 * @param sourceRanges {@code loadBalancerSourceRanges}, unvalidated; null without any. They are
 *     joined with commas, since a string for each range would take four times the heap
 */
public record ServiceTraffic(
    List<Port> ports, boolean clientAffinity, @Nullable String sourceRanges) {
  /** The most ports that are known completely. */
  public static final int PORTS_MAX = 1_000;

  public static final ServiceTraffic NONE =
      new ServiceTraffic(List.of(), /* clientAffinity= */ false, /* sourceRanges= */ null);

  /** A TCP or UDP port. */
  public record Port(boolean udp, int number) {}

  public ServiceTraffic {
    ports = compact(ports);
  }

  /** Returns the ports in the form that this record keeps, so that records can share the list. */
  public static List<Port> compact(List<Port> ports) {
    return ports instanceof PackedPorts ? ports : new PackedPorts(ports);
  }

  /** An unmodifiable list that takes 4 bytes for a port, where a list of records would take 28. */
  private static final class PackedPorts extends AbstractList<Port> implements RandomAccess {
    /** Each is the port's number, followed by one bit that is set for UDP. */
    private final int[] packed;

    PackedPorts(List<Port> ports) {
      packed =
          ports.stream()
              .limit(PORTS_MAX + 1)
              .mapToInt(port -> (port.number << 1) | (port.udp ? 1 : 0))
              .toArray();
    }

    @Override
    public Port get(int index) {
      return new Port((packed[index] & 1) == 1, packed[index] >> 1);
    }

    @Override
    public int size() {
      return packed.length;
    }
  }
}
