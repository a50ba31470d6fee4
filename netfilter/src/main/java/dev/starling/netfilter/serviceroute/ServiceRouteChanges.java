package dev.starling.netfilter.serviceroute;

import dev.starling.arpndp.link.RouteTable;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import dev.starling.netfilter.HostLeftovers;
import java.io.IOException;
import java.util.List;

/** Finds the routes that the owners of services have added. */
public final class ServiceRouteChanges {
  private ServiceRouteChanges() {}

  /** A route does not tell its cluster, so a speaker removes its own service by service. */
  public static List<Found> routes(Scope scope) throws IOException {
    return scope.cluster() == null
        ? HostLeftovers.routes(RouteTable.Entry::isOfService)
        : List.of();
  }
}
