package dev.starling.speaker.report.overview;

import dev.starling.speaker.status.json.JsonObject;

/** Bodies of the overview's routes, for the test of their released fields. */
public final class OverviewSamples {
  private OverviewSamples() {}

  /** Returns one body for each route, by its name. */
  public static JsonObject bodies() {
    LargeCluster small = new LargeCluster(3, 6);
    small.routes = LargeCluster.routes(6, 2);
    small.report(
        "n2",
        new JsonObject()
            .with("routes", small.routes.encode(route -> route.ip().equals(LargeCluster.ip(6)))));
    return new JsonObject()
        .with("cluster", small.cluster().json())
        .with("ips", small.ips("").json())
        .with("simulate", small.simulate("down=n2").json());
  }
}
