package dev.starling.kube.accept.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.Advertisement;
import dev.starling.kube.model.AppliedAdvertisement;
import dev.starling.kube.model.Faults;
import dev.starling.kube.model.Pools;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.plan.bgp.RouteRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The pools that count in a configuration, each with its advertisements. */
final class PoolsInForce {
  static final PoolsInForce NONE = new PoolsInForce(Configuration.NONE);

  private final List<AppliedAdvertisement> layer2;
  private final List<BgpObject> routes;
  private final Map<String, AdvertisedPool> byName = new HashMap<>();
  private final Pools ranges;

  PoolsInForce(Configuration all) {
    layer2 =
        all.all(Configuration.LAYER2, Advertisement.class).stream()
            .map(ad -> AppliedAdvertisement.of(ad, List.of(), new Faults()))
            .toList();
    routes = all.all(BgpKind.ADVERTISEMENT);
    all.pools().forEach(pool -> byName.put(pool.name(), advertised(pool)));
    if (byName.isEmpty()) {
      all.ownPools().forEach(pool -> byName.put(pool.name(), pool));
    }
    ranges = new Pools(byName.values().stream().map(AdvertisedPool::pool).toList(), new Faults());
  }

  private AdvertisedPool advertised(AddressPool pool) {
    return new AdvertisedPool(
        pool,
        /* inSettings= */ false,
        layer2.stream().filter(ad -> ad.isFor(pool)).map(AppliedAdvertisement::object).toList(),
        routes.stream().filter(ad -> RouteRules.selects(ad, pool)).toList());
  }

  @Nullable AdvertisedPool having(List<ServiceIp> ips) {
    Pools.Pool pool = ranges.having(ips);
    return pool == null ? null : byName.get(pool.name());
  }

  /** Returns the current version of a pool, or null if it is gone. */
  @Nullable AdvertisedPool versionOf(AdvertisedPool old) {
    AdvertisedPool pool = byName.get(old.name());
    return pool != null && pool.isVersionOf(old) ? pool : null;
  }

  /**
   * Returns a former pool with the advertisements that are for it now. Without any, its former ones
   * apply, in their current versions, so that an edit of their node selectors takes effect.
   */
  AdvertisedPool refreshed(AdvertisedPool old) {
    if (old.inSettings()) {
      return old;
    }
    AdvertisedPool now = advertised(old.pool());
    List<Advertisement> all = layer2.stream().map(AppliedAdvertisement::object).toList();
    return new AdvertisedPool(
        old.pool(),
        /* inSettings= */ false,
        current(old.layer2(), now.layer2(), all, Advertisement::name),
        current(old.routes(), now.routes(), routes, BgpObject::name));
  }

  private static <T> List<T> current(
      List<T> old, List<T> selecting, List<T> all, Function<T, String> name) {
    // An advertisement for other pools must not expose IPs that had none of its kind.
    if (!old.isEmpty() && !selecting.isEmpty()) {
      return selecting;
    }
    return old.stream()
        .map(
            ad ->
                all.stream()
                    .filter(it -> name.apply(it).equals(name.apply(ad)))
                    .findFirst()
                    .orElse(ad))
        .toList();
  }
}
