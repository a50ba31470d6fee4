package dev.starling.kube.model;

import dev.starling.kube.model.bgp.BgpObject;
import java.util.List;

/**
 * A pool with all that decides how its IPs are announced.
 *
 * @param inSettings a pool of the settings and an IPAddressPool differ, even with one name
 * @param routes its BGPAdvertisements
 */
public record AdvertisedPool(
    AddressPool pool, boolean inSettings, List<L2Advertisement> layer2, List<BgpObject> routes) {
  public AdvertisedPool {
    layer2 = List.copyOf(layer2);
    routes = List.copyOf(routes);
  }

  public String name() {
    return pool.name();
  }

  /** Whether both are versions of one pool. */
  public boolean isVersionOf(AdvertisedPool other) {
    return inSettings == other.inSettings && name().equals(other.name());
  }
}
