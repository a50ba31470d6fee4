package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * An IP that several announced Services have.
 *
 * @param services at least two names, the oldest Service first
 * @param oneOwner whether the Services always elect the same owner, because their deciding IPs,
 *     candidates and policies are equal. Otherwise MetalLB may announce the IP from two nodes
 */
public record SharedIp(ServiceIp ip, List<ObjectName> services, boolean oneOwner) {
  public SharedIp {
    services = List.copyOf(services);
  }
}
