package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.AddressFamily;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.AssignmentFinding.Cause;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.ServiceDecision.Withdrawal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the addresses of {@code spec.externalIPs}. One that is allowed goes into the status,
 * so the claims and the pools' rules apply, and speakers of every release elect one owner for it.
 */
record ExternalIps(AssignmentRules rules) {
  /** Returns the addresses that the Service is to get if it can. */
  List<ServiceIp> wanted(Service service) {
    return rules.responsibility().externalIps() ? service.spec().externalIps() : List.of();
  }

  /** Returns the Service's first IP of each family, and those that it requests. */
  static List<ServiceIp> primary(Service service, List<ServiceIp> requested) {
    Set<AddressFamily> seen = EnumSet.noneOf(AddressFamily.class);
    List<ServiceIp> primary = new ArrayList<>();
    for (ServiceIp ip : service.ips()) {
      if (seen.add(AddressFamily.of(ip)) || requested.contains(ip)) {
        primary.add(ip);
      }
    }
    return primary;
  }

  /** Returns the Service's IPs without those that it has only as external IPs. */
  List<ServiceIp> own(Service service, List<ServiceIp> requested) {
    List<ServiceIp> primary = primary(service, requested);
    List<ServiceIp> wanted = wanted(service);
    return service.ips().stream()
        .filter(ip -> primary.contains(ip) || !wanted.contains(ip))
        .toList();
  }

  /** Returns the write that takes back further IPs and keeps the primary ones, or null. */
  ServiceDecision.@Nullable Write trimmed(Service service, List<ServiceIp> requested) {
    List<ServiceIp> primary = primary(service, requested);
    Pool pool = primary.equals(service.ips()) ? null : rules.table().having(primary);
    if (pool == null) {
      return null;
    }
    List<ServiceIp> wanted = wanted(service);
    List<ServiceIp> kept =
        service.ips().stream()
            .filter(ip -> primary.contains(ip) || (wanted.contains(ip) && pool.contains(ip)))
            .toList();
    List<ServiceIp> lost = service.ips().stream().filter(ip -> !kept.contains(ip)).toList();
    if (lost.isEmpty()) {
      return null;
    }
    boolean byPools = lost.stream().anyMatch(wanted::contains);
    String why =
        byPools
            ? "pool " + pool.name() + " does not have " + lost
            : "only allowed spec.externalIPs give a Service a second IP of a family";
    return new ServiceDecision.Write(kept, pool.name(), new Withdrawal(why, byPools, null));
  }

  /** Returns an address that the Service can get beside its IPs, or null. */
  @Nullable ServiceIp next(Service service, Chooser chooser) {
    for (ServiceIp ip : wanted(service)) {
      Pool pool = rules.table().having(List.of(ip));
      if (!service.ips().contains(ip)
          && pool != null
          && refusal(service, ip, pool, chooser) == null) {
        return ip;
      }
    }
    return null;
  }

  /** Returns the Warning about an address that the Service does not get; those of pools first. */
  ServiceDecision report(Service service) {
    ServiceDecision outside = new ServiceDecision.Leave();
    for (ServiceIp ip : service.spec().externalIps()) {
      if (service.ips().contains(ip)) {
        continue;
      }
      Pool pool = rules.table().having(List.of(ip));
      String why = pool == null ? null : refusal(service, ip, pool, new Chooser(service, rules));
      if (why != null) {
        return warning(Cause.EXTERNAL_IP, ip, why);
      }
      // A node answers for its own address, and only a LoadBalancer expects anything of Starling.
      if (pool == null && service.spec().loadBalancer() && !rules.book().isReserved(ip)) {
        outside = warning(Cause.EXTERNAL_IP_OUTSIDE_POOLS, ip, "no pool has it");
      }
    }
    return outside;
  }

  private static ServiceDecision warning(Cause cause, ServiceIp ip, String why) {
    String text =
        "Starling does not announce " + ip + " of spec.externalIPs for this Service: " + why;
    return new ServiceDecision.Refuse(cause, "ExternalIPNotAnnounced", text);
  }

  private @Nullable String refusal(Service service, ServiceIp ip, Pool pool, Chooser chooser) {
    if (!service.spec().loadBalancer()) {
      return "its type is not LoadBalancer";
    }
    String why = chooser.refusal(ip, pool);
    if (why != null) {
      return why;
    }
    if (!rules.responsibility().externalIps()) {
      return "the setting kubernetes.externalIPs is off";
    }
    if (service.ips().stream().map(AddressFamily::of).noneMatch(AddressFamily.of(ip)::equals)) {
      return "it has no " + AddressFamily.of(ip) + " address; add that family to spec.ipFamilies";
    }
    if (!service.ips().stream().allMatch(pool::contains)) {
      return "its IPs must be in one pool; set the annotation %s to %s"
          .formatted(Annotations.PREFIX + Annotations.POOL, pool.name());
    }
    return service.ips().size() < RequestedIps.IPS_MAX
        ? null
        : "it has " + RequestedIps.IPS_MAX + " IPs, which is the limit";
  }
}
