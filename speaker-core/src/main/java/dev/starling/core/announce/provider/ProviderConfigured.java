package dev.starling.core.announce.provider;

import dev.starling.core.Event;
import dev.starling.election.ServiceIp;
import java.util.Map;

/**
 * The command of each IP that a provider routes. It precedes {@link Event.Restored} and the plan.
 */
public record ProviderConfigured(Map<ServiceIp, RouteCommand> commands) implements Event.OfFeature {
  @Override
  public String kind() {
    return "ProviderConfigured";
  }
}
