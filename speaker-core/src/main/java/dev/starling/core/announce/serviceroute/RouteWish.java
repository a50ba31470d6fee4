package dev.starling.core.announce.serviceroute;

import dev.starling.core.Effect;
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

  /** Returns the routes that go with the addresses of a request. */
  public static RouteWish of(Effect.SetAddresses request) {
    return request.companions().getOrDefault(RouteWish.class, NONE);
  }
}
