package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.kube.model.SelectorList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A BGPAdvertisement, or the BGP settings of a pool, in one form: which nodes announce which
 * Services, and how. {@link PoolRouteRules} makes them, so that {@link ServiceRoutes} need not know
 * which source a rule has.
 *
 * @param title its kind and name
 * @param advertisement null for a pool that routers reach by static routes
 */
record RouteRule(
    String title,
    SelectorList nodes,
    SelectorList services,
    @Nullable Advertisement advertisement) {
  static final SelectorList ALL = new SelectorList(true, List.of());

  RouteRule withHostRoutes() {
    Advertisement host = Advertisement.PLAIN;
    return advertisement == null
        ? this
        : new RouteRule(
            title,
            nodes,
            services,
            new Advertisement(host.lengthV4(), host.lengthV6(), advertisement.export()));
  }
}
