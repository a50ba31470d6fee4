package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * An IP that several announced Services have. Each Service has its own candidates, so one could
 * elect n1 and another n2, and both nodes would answer. The planner reads this list to give such an
 * IP one election.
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
