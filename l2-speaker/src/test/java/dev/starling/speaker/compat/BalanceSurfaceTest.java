package dev.starling.speaker.compat;

import dev.starling.speaker.feature.balance.BalanceSamples;
import dev.starling.status.balance.BalanceFields;
import dev.starling.status.balance.BalancedIp;
import dev.starling.status.balance.Division;
import dev.starling.status.cluster.LargeCluster;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BalanceSurfaceTest {
  @Test
  void theStatusAndTheOverviewKeepTheFieldsOfTheShares() throws IOException {
    List<BalancedIp> sample = BalanceFields.in(BalanceSamples.node());
    BalancedIp first = sample.getFirst();
    var cluster = new LargeCluster(3, 1);
    var own =
        new BalancedIp(
            LargeCluster.ip(0).text(), first.groups(), first.leftOut(), sample.getLast().alone());
    cluster.own = FeatureFields.NONE.with(new BalanceFields.OfNode(List.of(own)));
    var bodies =
        Map.of(
            "status", Map.of("balance", sample),
            "cluster", cluster.cluster(),
            "ips", cluster.ips(),
            "simulate", cluster.simulate("n2"),
            "message", Division.of(own));

    Baseline.assertKept("balance.txt", Lines.jsonTypes(Json.text(bodies)));
  }
}
