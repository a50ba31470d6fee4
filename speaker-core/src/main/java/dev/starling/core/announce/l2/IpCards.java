package dev.starling.core.announce.l2;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The services that name a network card for each of their IPs. A node that lacks a working card for
 * one of those IPs yields the whole service.
 */
final class IpCards {
  static final IpCards NONE = new IpCards(List.of(), Map.of());

  private record Service(SortedSet<ServiceIp> ips, Set<SortedSet<String>> needs) {}

  private final List<Service> services = new ArrayList<>();
  private final Map<ServiceIp, SortedSet<String>> links;

  IpCards(List<ServicePlan> planned, Map<ServiceIp, SortedSet<String>> links) {
    this.links = links;
    for (ServicePlan service : planned) {
      if (!service.ips().isEmpty() && links.containsKey(service.ips().first())) {
        services.add(
            new Service(
                service.ips(), service.ips().stream().map(links::get).collect(Collectors.toSet())));
      }
    }
  }

  Map<ServiceIp, SortedSet<String>> links() {
    return links;
  }

  /** Returns the IPs of each service in which some IP has no working link. */
  List<SortedSet<ServiceIp>> lacking(Predicate<String> works) {
    return services.isEmpty()
        ? List.of()
        : services.stream()
            .filter(
                service ->
                    service.needs.stream().anyMatch(names -> names.stream().noneMatch(works)))
            .map(Service::ips)
            .toList();
  }
}
