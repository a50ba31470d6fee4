package dev.starling.status.serviceroute;

import dev.starling.core.json.JsonField;
import dev.starling.status.node.NodeStatus;
import java.util.List;

/**
 * What the setting {@code routes} adds to {@code /status}. The daemon's edge that installs the
 * routes fills it, and {@code starling status} prints it.
 */
public record ServiceRouteFields(
    @JsonField.After("primaries") @JsonField.OmitEmpty List<Route> serviceRoutes) {
  /**
   * A kernel route that a service's settings ask for.
   *
   * @param state installed, standby or failed
   */
  public record Route(
      String service, String route, String state, @JsonField.OmitEmpty String error) {}

  /** Returns the routes in a speaker's status. */
  public static List<Route> in(NodeStatus status) {
    return status.features().get(ServiceRouteFields.class).serviceRoutes();
  }
}
