package dev.starling.netfilter;

import dev.starling.arpndp.link.LinkSettings;
import dev.starling.arpndp.link.NetlinkRoutes;
import dev.starling.arpndp.link.RouteTable;
import dev.starling.arpndp.link.Sysctl;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.HostChange.Found;
import dev.starling.netfilter.HostChange.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the routes and sysctls that speakers have left on a host, for a {@link HostChange}. */
public final class HostLeftovers {
  private HostLeftovers() {}

  /** Returns the {@code chosen} ones among the routes with Starling's protocol number. */
  public static List<Found> routes(Predicate<RouteTable.Entry> chosen) throws IOException {
    RouteTable table = new NetlinkRoutes();
    return Stream.concat(table.list(false).stream(), table.list(true).stream())
        .filter(chosen)
        .map(
            it ->
                new Found(
                    "removed the route to "
                        + new ServiceIp(it.to()).text()
                        + "/"
                        + it.prefixLength(),
                    () -> table.remove(it)))
        .toList();
  }

  /** Returns the sysctls of these {@code kinds} that a speaker has raised on the chosen links. */
  public static List<Found> sysctls(Scope scope, IntPredicate links, Sysctl... kinds)
      throws IOException {
    var settings = new LinkSettings(scope.host());
    List<Found> found = new ArrayList<>();
    for (LinkSettings.Former each : settings.list()) {
      for (Sysctl kind : kinds) {
        if (each.setting() == kind.id && links.test(each.link())) {
          found.add(new Found("restored the sysctl " + kind, () -> settings.restore(each, kind)));
        }
      }
    }
    return found;
  }
}
