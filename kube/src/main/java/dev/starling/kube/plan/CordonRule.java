package dev.starling.kube.plan;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.Admitted;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.ServiceTraffic;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which IPs leave a cordoned node by default. If all left, each cordon would break
 * sessions. If none did, each planned reboot would be a failover.
 *
 * <p>A cordon may precede a power-off by seconds, or last for hours with nothing to follow. So an
 * IP leaves at once only if no client notices the move, nor the move back: its Services have only
 * TCP ports, and their connections may stay with the old owner for a day. A move gives each UDP
 * session another Pod, and breaks the connections that outlast a shorter drain. Such an IP leaves
 * when {@link Evictions} show that the node is really drained.
 *
 * <p>An IP without a connection drain stays, and so does one with {@code sessionAffinity}, which is
 * the state of one kube-proxy.
 */
public final class CordonRule {
  /** The longest drain that the settings accept, and the default of the chart. */
  private static final Duration LASTING_DRAIN = Duration.ofHours(24);

  private CordonRule() {}

  /**
   * Returns the IPs that leave. {@code drained} is the verdict of {@link Evictions}. {@code
   * ProxyChecksTest.anIpLeavesACordonedNodeAtOnceOnlyIfNoClientNotices} has the cases.
   */
  public static Set<ServiceIp> leaving(
      List<Admitted> services, Map<ServiceIp, ConnectionRule> rules, boolean drained) {
    Set<ServiceIp> leaving = new HashSet<>();
    rules.forEach(
        (ip, rule) -> {
          if (drained ? rule.drains() : rule.drain().compareTo(LASTING_DRAIN) >= 0) {
            leaving.add(ip);
          }
        });
    for (Admitted each : services) {
      boolean affinity = each.service().traffic().clientAffinity();
      if (affinity || !(drained || hasOnlyTcp(each.service()))) {
        each.ips().forEach(leaving::remove);
      }
    }
    return leaving;
  }

  /** A Service with only SCTP ports lists none here. */
  private static boolean hasOnlyTcp(KubeService service) {
    List<ServiceTraffic.Port> ports = service.traffic().ports();
    return !ports.isEmpty() && ports.stream().noneMatch(ServiceTraffic.Port::udp);
  }
}
