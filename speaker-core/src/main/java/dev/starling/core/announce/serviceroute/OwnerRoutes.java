package dev.starling.core.announce.serviceroute;

import dev.starling.core.Event;
import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.AddressCompanion;
import dev.starling.core.announce.address.ReleaseGrace;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node has the routes of a service. They follow the owner's address. A draining
 * node keeps them for its connections, but without the source, whose replies go to the owner.
 */
public final class OwnerRoutes implements AddressCompanion {
  private final ReleaseGrace grace = new ReleaseGrace();

  /**
   * Runs after an inherited drain while the service has no owner, because a starting speaker may
   * end that drain just before it claims the IP.
   */
  private final ReleaseGrace drainGrace = new ReleaseGrace();

  /** The IPs that this speaker has served, so that their drains are not inherited. */
  private final Set<ServiceIp> everOwned = new HashSet<>();

  private List<ServiceRoute> routes = List.of();

  /** The IPs of each service that has routes. */
  private final Map<String, SortedSet<ServiceIp>> ipsByService = new HashMap<>();

  private final Set<ServiceIp> ips = new HashSet<>();

  @Override
  public void plan(Event.PlanChanged changed, Set<ServiceIp> onCards) {
    routes = ServiceRoutePlan.routesOf(changed);
    Set<String> names = routes.stream().map(ServiceRoute::service).collect(Collectors.toSet());
    ipsByService.clear();
    ips.clear();
    for (ServicePlan service : changed.plan().services()) {
      if (names.contains(service.name())) {
        ipsByService.put(service.name(), service.ips());
        ips.addAll(service.ips());
      }
    }
    // A connection that starts with a source which has moved gets no reply, so those end sooner.
    Set<ServiceIp> brief = new HashSet<>(onCards);
    routes.stream().filter(route -> route.source() != null).forEach(route -> brief.add(route.ip()));
    grace.onCards(brief);
  }

  @Override
  public void claimed(ServiceIp ip, long nowNanos) {
    grace.claimed(ip, nowNanos);
  }

  @Override
  public RouteWish update(Serving serving, long nowNanos) {
    Set<ServiceIp> draining = serving.draining();
    Set<ServiceIp> withOwner = serving.withOwner();
    Set<ServiceIp> owned = new HashSet<>(ips);
    owned.retainAll(serving.served());
    grace.update(owned, ips, nowNanos);
    everOwned.retainAll(ips);
    everOwned.addAll(owned);
    Set<ServiceIp> graced = new HashSet<>(draining);
    ipsByService.values().stream()
        .filter(
            each -> each.stream().noneMatch(ip -> withOwner.contains(ip) || everOwned.contains(ip)))
        .forEach(graced::addAll);
    drainGrace.update(draining, graced, nowNanos);
    List<ServiceRoute> all = new ArrayList<>();
    List<ServiceRoute> wanted = new ArrayList<>();
    List<ServiceRoute> fading = new ArrayList<>();
    for (ServiceRoute planned : routes) {
      ServiceRoute route = anchored(planned, owned);
      ServiceIp drained = owned.contains(route.ip()) ? null : drainedIp(route, draining);
      route = drained == null ? route : route.withoutSource().following(drained);
      all.add(route);
      if (drained == null
          ? serving.hasLease() && owned.contains(route.ip())
          : draining.contains(drained)) {
        wanted.add(route);
      } else if (drained != null || grace.covers(route.ip())) {
        fading.add(route);
      }
    }
    return new RouteWish(all, wanted, fading);
  }

  private @Nullable ServiceIp drainedIp(ServiceRoute route, Set<ServiceIp> draining) {
    SortedSet<ServiceIp> choice = ipsByService.get(route.service());
    return choice == null
        ? null
        : choice.stream()
            .filter(draining::contains)
            .findFirst()
            .or(() -> choice.stream().filter(drainGrace::covers).findFirst())
            .orElse(null);
  }

  /** Without a source any IP of the service will do, since one that a reload adds comes late. */
  private ServiceRoute anchored(ServiceRoute route, Set<ServiceIp> owned) {
    SortedSet<ServiceIp> choice = ipsByService.get(route.service());
    if (route.source() != null || choice == null) {
      return route;
    }
    return choice.stream()
        .filter(owned::contains)
        .findFirst()
        .or(() -> choice.stream().filter(grace::covers).findFirst())
        .map(route::following)
        .orElse(route);
  }

  @Override
  public long deadlineNanos() {
    return Instants.earlier(grace.deadlineNanos(), drainGrace.deadlineNanos());
  }
}
