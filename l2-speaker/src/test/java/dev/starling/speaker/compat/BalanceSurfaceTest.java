package dev.starling.speaker.compat;

import dev.starling.speaker.report.node.BalanceSamples;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.json.Json;
import dev.starling.status.node.BalancedIp;
import dev.starling.status.node.Division;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BalanceSurfaceTest {
  @Test
  void theStatusAndTheOverviewKeepTheFieldsOfTheShares() throws IOException {
    List<BalancedIp> sample = BalanceSamples.node().balance();
    BalancedIp first = sample.getFirst();
    var cluster = new LargeCluster(3, 1);
    cluster.balance =
        List.of(
            new BalancedIp(
                LargeCluster.ip(0).text(),
                first.groups(),
                first.leftOut(),
                sample.getLast().alone()));
    var bodies =
        Map.of(
            "status", Map.of("balance", sample),
            "cluster", cluster.cluster(),
            "ips", cluster.ips(),
            "simulate", cluster.simulate("n2"),
            "message", Division.of(cluster.balance.getFirst()));

    Baseline.assertKept("balance.txt", Lines.jsonTypes(Json.text(bodies)));
  }
}
