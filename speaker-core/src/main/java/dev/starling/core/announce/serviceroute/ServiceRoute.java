package dev.starling.core.announce.serviceroute;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A kernel route of the node that owns or drains a service.
 *
 * @param ip the service IP whose ownership and address the route follows
 * @param link the name of the interface; null if the gateway selects it
 * @param onLink whether the gateway is a neighbour although no subnet of the link contains it
 */
public record ServiceRoute(
    String service,
    ServiceIp ip,
    Key key,
    @Nullable ServiceIp via,
    @Nullable String link,
    @Nullable ServiceIp source,
    boolean onLink) {
  public static final long MAIN_TABLE = 254;

  /** A VPN adds the same halves with the metric 0, and must precede a default route. */
  private static final long HALVES_METRIC = 946;

  /** What the kernel selects a route by. Services that use the same key share one route. */
  public record Key(Subnet to, long metric, long table) {
    public boolean isIpv6() {
      return to.first().isIpv6();
    }

    @Override
    public String toString() {
      return to
          + (metric == 0 ? "" : " metric " + metric)
          + (table == MAIN_TABLE ? "" : " table " + table);
    }
  }

  /**
   * Whether the kernel ends the route without the speaker. An IPv6 route has a lifetime. An IPv4
   * route goes with its source address, but only from the main table.
   */
  public boolean expires() {
    return key.isIpv6() || (source != null && key.table == MAIN_TABLE);
  }

  /**
   * Returns the routes that stand for this one. Two halves precede the host's own default route,
   * and leave its place free.
   */
  public Stream<ServiceRoute> inKernel() {
    if (key.isIpv6() || key.to.length() > 0 || key.metric != 0 || key.table != MAIN_TABLE) {
      return Stream.of(this);
    }
    return Stream.of("0.0.0.0", "128.0.0.0")
        .map(first -> new Key(new Subnet(ServiceIp.of(first), 1), HALVES_METRIC, MAIN_TABLE))
        .map(half -> new ServiceRoute(service, ip, half, via, link, source, onLink));
  }

  /** Returns the default route of which this is a half, or else this route. */
  public ServiceRoute whole() {
    if (key.isIpv6()
        || key.to.length() != 1
        || key.metric != HALVES_METRIC
        || key.table != MAIN_TABLE) {
      return this;
    }
    var all = new Key(new Subnet(key.to.first(), 0), 0, MAIN_TABLE);
    return new ServiceRoute(service, ip, all, via, link, source, onLink);
  }

  ServiceRoute withoutSource() {
    return new ServiceRoute(service, ip, key, via, link, null, onLink);
  }

  ServiceRoute following(ServiceIp other) {
    return new ServiceRoute(service, other, key, via, link, source, onLink);
  }

  /** Returns the route in the words of {@code ip route}. */
  public String text() {
    return key
        + (via == null ? "" : " via " + via)
        + (link == null ? "" : " dev " + link)
        + (source == null ? "" : " src " + source)
        + (onLink ? " onlink" : "");
  }
}
