package dev.starling.settings.config.serviceroute;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.core.announce.serviceroute.ServiceRoutePlan;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.config.PlanAdditions;
import dev.starling.settings.config.RouteLookup;
import dev.starling.settings.config.ServiceFeatureReader;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SettingsFeature;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.TableEdits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds {@code routes} to the services of plain hosts. */
public final class ServiceRouteSettingsFeature implements SettingsFeature {
  @Override
  public void editTable(TableEdits table) {
    table.addAfter("services[].connections.reset", RoutesReader.ALL);
  }

  @Override
  public void addToPlan(SpeakerSettings config, PlanAdditions plan) {
    plan.add(new ServiceRoutePlan(routes(config)));
  }

  @Override
  public ServiceFeatureReader newServiceReader() {
    return new RoutesReader();
  }

  @Override
  public List<String> sideEffects(ServiceSettings service, RouteLookup routes) throws IOException {
    List<String> warnings = new ArrayList<>();
    for (ServiceRoute route : ServiceRouteSettings.of(service)) {
      diversion(route, routes).ifPresent(warnings::add);
    }
    return warnings;
  }

  private static List<ServiceRoute> routes(SpeakerSettings config) {
    List<ServiceRoute> given =
        config.services().stream()
            .flatMap(service -> ServiceRouteSettings.of(service).stream())
            .toList();
    Set<ServiceRoute.Key> keys = given.stream().map(ServiceRoute::key).collect(Collectors.toSet());
    return given.stream()
        .flatMap(
            route ->
                route.inKernel().filter(part -> part.equals(route) || !keys.contains(part.key())))
        .toList();
  }

  /** Finds a route that takes its destination from another link, such as a tunnel. */
  private static Optional<String> diversion(ServiceRoute route, RouteLookup routes)
      throws IOException {
    Subnet to = route.key().to();
    if (route.key().table() != ServiceRoute.MAIN_TABLE || to.length() == 0) {
      return Optional.empty();
    }
    byte[] bytes = to.first().toBytes();
    // The first address of a subnet may be a broadcast or anycast address.
    bytes[bytes.length - 1] |= (byte) (to.length() < Byte.SIZE * bytes.length ? 1 : 0);
    RouteLookup.Outlet used = routes.toward(ServiceIp.ofBytes(bytes));
    ServiceIp via = route.via();
    RouteLookup.Outlet next = via == null ? null : routes.toward(via);
    String link = route.link() != null || next == null ? route.link() : next.name();
    if (used == null || link == null || used.name().equals(link) || used.loopback()) {
      return Optional.empty();
    }
    // To take a destination from the default route is the purpose of any route.
    boolean byDefault =
        used.resolves() && used.equals(routes.towardRemoteClient(to.first().isIpv6()));
    return byDefault
        ? Optional.empty()
        : Optional.of(
            ("routes: this host reaches %s by %s, and the owner of %s may use %s instead."
                    + " If that would bypass a tunnel, remove the route.")
                .formatted(to, used.name(), route.service(), link));
  }
}
