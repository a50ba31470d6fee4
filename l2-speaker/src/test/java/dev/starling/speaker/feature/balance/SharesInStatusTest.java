package dev.starling.speaker.feature.balance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.serve.http.NodePages;
import dev.starling.status.balance.BalanceFields;
import dev.starling.status.balance.BalancedIp;
import dev.starling.status.json.Json;
import dev.starling.status.node.NodeGolden;
import dev.starling.status.node.NodeStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharesInStatusTest {
  @Test
  void theJsonIsThatOfTheGoldenFileAndAClientReadsEveryField() throws IOException {
    NodeStatus status = BalanceSamples.node();
    var out = new ByteArrayOutputStream();
    NodePages.body(status).writeTo(out);
    NodeGolden.check("balance.json", out.toString(UTF_8));

    NodeStatus read = Json.read(out.toByteArray(), NodeStatus.class);
    assertThat(BalanceFields.in(read)).isEqualTo(BalanceFields.in(status));
    assertThat(Json.text(read)).isEqualTo(Json.text(status));
  }

  @Test
  void eachNodeExportsItsShareAndOnlyTheOwnerItsDivision() {
    assertThat(balanceSeries(BalanceSamples.node()))
        .containsExactlyInAnyOrder(
            "starling_balance_share{ip=\"10.0.0.80\",service=\"web\"} 0.25",
            "starling_balance_nodes{ip=\"10.0.0.80\",service=\"web\"} 2.0",
            "starling_balance_nodes{ip=\"10.0.0.80\",service=\"dns\"} 1.0");
    assertThat(balanceSeries(alone("n1", Alone.RULES_REFUSED)))
        .contains("starling_balance_alone_ips{reason=\"rules_refused\"} 1.0");
  }

  @Test
  void aNodeThatCannotForwardDoesNotSayThatAnotherOwnerServesAlone() {
    BalancedIp own = BalanceFields.in(alone("n1", Alone.CANNOT_FORWARD)).getFirst();
    BalancedIp other = BalanceFields.in(alone("n2", Alone.CANNOT_FORWARD)).getFirst();

    assertThat(own.alone())
        .extracting(BalancedIp.Alone::message)
        .isEqualTo("n1 serves alone because its host cannot forward packets.");
    assertThat(other.alone())
        .extracting(BalancedIp.Alone::message)
        .isEqualTo("n1 divides no flows because its host cannot forward packets.");
    assertThat(other.nodes()).isEmpty();
  }

  private static NodeStatus alone(String owner, Alone why) {
    var status = BalanceSamples.of("web", Map.of(owner, 1), Map.of(), why);
    return BalanceSamples.status(Map.of(ServiceIp.of("10.0.0.80"), status));
  }

  private static List<String> balanceSeries(NodeStatus status) {
    return BalanceSamples.metrics(status)
        .lines()
        .filter(it -> it.startsWith("starling_balance_") && !it.endsWith(" 0.0"))
        .toList();
  }
}
