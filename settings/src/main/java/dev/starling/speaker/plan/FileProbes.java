package dev.starling.speaker.plan;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.ServiceSettings;
import dev.starling.speaker.config.SpeakerSettings;
import dev.starling.speaker.config.health.Check;
import dev.starling.speaker.config.health.Probe;
import dev.starling.speaker.core.balance.Balance;
import dev.starling.speaker.core.placement.ServiceHealth;
import dev.starling.speaker.core.probe.ProbePlan;
import dev.starling.speaker.core.probe.ServicePort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the TCP ports of a file's services: those of {@code balance}, or else those that the checks
 * connect to on this host.
 */
final class FileProbes {
  private FileProbes() {}

  static ProbePlan of(SpeakerSettings config) {
    Map<ServicePort, ProbePlan.Target> targets = new LinkedHashMap<>();
    for (ServiceSettings service : config.ownServices()) {
      // A command may start or rebind the server, so a standby's answer says nothing.
      boolean alike =
          service.balance() != null || (service.hooks().isEmpty() && !service.hasOwnerChecks());
      var target =
          new ProbePlan.Target(
              service.name(), alike ? service.nodes() : Set.of(), !service.checks().isEmpty());
      // A peer's probe needs a shared segment.
      if (!service.announce().provider() && (alike || service.connections().drains())) {
        ports(service, config)
            .distinct()
            .limit(ProbePlan.PORTS_MAX)
            .forEach(
                port ->
                    service.ips().forEach(ip -> targets.put(new ServicePort(ip, port), target)));
      }
    }
    return config.serviceProbes() && !targets.isEmpty()
        ? new ProbePlan(true, targets, Set.of())
        : ProbePlan.NONE;
  }

  private static Stream<Integer> ports(ServiceSettings service, SpeakerSettings config) {
    List<Balance.Port> named =
        service.balance() == null ? List.of() : service.balance().group().ports();
    if (!named.isEmpty()) {
      return named.stream().filter(it -> !it.udp()).map(Balance.Port::number);
    }
    return service.checks().stream()
        .filter(check -> check.weight() >= ServiceHealth.FULL_WEIGHT)
        .flatMap(FileProbes::endpoint)
        .filter(it -> isOwn(it.host(), service, config))
        .map(Probe.Endpoint::port);
  }

  private static Stream<Probe.Endpoint> endpoint(Check check) {
    return switch (check.test().probe()) {
      case Probe.Tcp it -> Stream.of(it.endpoint());
      case Probe.Http it -> Stream.of(it.endpoint());
      case Probe.Dns _, Probe.Exec _ -> Stream.empty();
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
