package dev.starling.settings.config;

import dev.starling.core.connections.requests.ActiveActive;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects what the optional features add to the plan of a settings file. */
public final class PlanAdditions {
  private final Map<ServiceIp, ServiceIp> replyRouters = new HashMap<>();
  private final Map<String, ActiveActive> activeActive = new HashMap<>();
  private FeatureValues values = FeatureValues.NONE;

  PlanAdditions() {}

  /** Adds a record that only the feature's own code in the core or the daemon reads. */
  public void add(Record value) {
    values = values.with(value);
  }

  /** Sends the replies of each IP to the router that {@code routers} has for it. */
  public void replyVia(Map<ServiceIp, ServiceIp> routers) {
    replyRouters.putAll(routers);
  }

  /** Lets several nodes take the new flows of a service. */
  public void serveActiveActive(ServiceSettings service, ActiveActive how) {
    activeActive.put(service.name(), how);
  }

  public FeatureValues values() {
    return values;
  }

  public Map<ServiceIp, ServiceIp> replyRouters() {
    return Map.copyOf(replyRouters);
  }

  /** Returns null if only the owner takes the service's new flows. */
  public @Nullable ActiveActive activeActiveOf(ServiceSettings service) {
    return activeActive.get(service.name());
  }
}
