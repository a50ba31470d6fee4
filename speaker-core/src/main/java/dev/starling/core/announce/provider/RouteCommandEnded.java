package dev.starling.core.announce.provider;

import dev.starling.core.Event;
import dev.starling.election.ServiceIp;

/** The end of a {@link RouteIp}; {@code error} is empty after a success. */
public record RouteCommandEnded(ServiceIp ip, String error) implements Event.OfFeature {
  @Override
  public String kind() {
    return "RouteCommandEnded";
  }
}
