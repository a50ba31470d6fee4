package dev.starling.settings.plan;

import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.CheckProbe;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the TCP ports of a file's services: those of {@code probePorts} or of a feature, or else
 * those that the checks connect to on this host.
 */
final class FileServiceProbes {
  private FileServiceProbes() {}

  static ServiceProbePlan of(SpeakerSettings config) {
    Map<ServicePort, ServiceProbePlan.Target> targets = new LinkedHashMap<>();
    for (ServiceSettings service : config.ownServices()) {
      List<Integer> named = named(service);
      var target =
          new ServiceProbePlan.Target(
              service.name(),
              service.runsAlike() ? service.nodes() : Set.of(),
              !service.healthChecks().isEmpty(),
              named == null,
              ServiceProbePlan.Pods.NONE);
      // A verdict covers the whole service, so one IP stands for its family.
      Map<Boolean, ServiceIp> ips = new LinkedHashMap<>();
      service.ips().forEach(ip -> ips.putIfAbsent(ip.isIpv6(), ip));
      // A peer's probe needs a shared segment.
      if (!service.announce().isDelivered()
          && (service.runsAlike() || service.connections().drains())) {
        (named == null ? ofChecks(service, config) : named.stream())
            .distinct()
            .limit(ServiceProbePlan.PORTS_MAX)
            .forEach(
                port -> ips.values().forEach(ip -> targets.put(new ServicePort(ip, port), target)));
      }
    }
    return config.serviceProbes() && !targets.isEmpty()
        ? new ServiceProbePlan(/* enabled= */ true, targets, Map.of())
        : ServiceProbePlan.NONE;
  }

  private static @Nullable List<Integer> named(ServiceSettings service) {
    if (service.probePorts() != null) {
      return service.probePorts();
    }
    return SettingsFeatures.ALL.stream()
        .flatMap(feature -> Stream.ofNullable(feature.clientPorts(service)))
        .findFirst()
        .orElse(null);
  }

  private static Stream<Integer> ofChecks(ServiceSettings service, SpeakerSettings config) {
    return service.healthChecks().stream()
        .filter(check -> check.weight() >= ServiceHealth.FULL_WEIGHT)
        .flatMap(FileServiceProbes::endpoint)
        .filter(it -> isOwn(it.host(), service, config))
        .map(CheckProbe.Endpoint::port);
  }

  private static Stream<CheckProbe.Endpoint> endpoint(Check check) {
    return switch (check.test().probe()) {
      case CheckProbe.Tcp it -> Stream.of(it.endpoint());
      case CheckProbe.Http it -> Stream.of(it.endpoint());
      case CheckProbe.Dns _, CheckProbe.Exec _ -> Stream.empty();
    };
  }

  private static boolean isOwn(String host, ServiceSettings service, SpeakerSettings config) {
    // The names stand for loopback and for the bind address.
    ServiceIp ip = ServiceIp.parse(host);
    return ip == null
        || ip.address().isLoopbackAddress()
        || ip.address().equals(config.bind())
        || service.ips().contains(ip);
  }
}
