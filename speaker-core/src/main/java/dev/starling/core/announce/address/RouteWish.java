package dev.starling.core.announce.address;

import java.util.List;

/**
 * The routes of services that belong in this host's kernel.
 *
 * @param all the routes of the plan
 * @param fading those that stay if they are there, but are neither added nor renewed
 */
public record RouteWish(
    List<ServiceRoute> all, List<ServiceRoute> wanted, List<ServiceRoute> fading) {
  public static final RouteWish NONE = new RouteWish(List.of(), List.of(), List.of());
}
