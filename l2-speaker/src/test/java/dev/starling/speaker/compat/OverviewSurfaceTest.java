package dev.starling.speaker.compat;

import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OverviewSurfaceTest {
  @Test
  void theRoutesKeepTheirFields() throws IOException {
    LargeCluster small = new LargeCluster(3, 6);
    small.routes = LargeCluster.routes(6, 2);
    small.report(
        "n2",
        Map.of("routes", small.routes.encode(route -> route.ip().equals(LargeCluster.ip(6)))));
    var bodies =
        Map.of("cluster", small.cluster(), "ips", small.ips(), "simulate", small.simulate("n2"));
    Baseline.assertKept("overview.txt", Lines.jsonTypes(Json.text(bodies)));
  }
}
