package dev.starling.speaker.compat;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrimarySurfaceTest {
  @Test
  void theOverviewKeepsTheFieldsOfThePrimaries() throws IOException {
    var cluster = new LargeCluster(3, 1);
    cluster.report("n2", Map.of("primaries", List.of(role("primary", ""))));
    cluster.report("n3", Map.of("primaries", List.of(role("standby", "its standby check fails"))));

    Baseline.assertKept("primaries.txt", Lines.jsonTypes(Json.text(cluster.cluster())));
  }

  private static PrimaryStatus role(String role, String unfit) {
    return new PrimaryStatus("db", role, 1, "n2", unfit, List.of());
  }
}
