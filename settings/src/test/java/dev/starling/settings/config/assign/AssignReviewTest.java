package dev.starling.settings.config.assign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.settings.Configs;
import java.util.List;
import org.junit.jupiter.api.Test;

class AssignReviewTest {
  @Test
  void aPoolInTheSubnetOfOtherNodesIsNoMistake() {
    var config =
        Configs.extended(
            """
            node: n3
            bind: 198.51.100.13
            keyFile: key
            kubernetes:
              namespace: starling-system
              assign: true
              pools: [{name: edge, addresses: [192.0.2.100-192.0.2.120]}]
            """);
    var own = List.of(new Subnet(ServiceIp.of("198.51.100.0"), 24));
    var ofPeers = List.of(new Subnet(ServiceIp.of("192.0.2.0"), 24));

    assertThat(AssignReview.outsideSubnets(config, own, own)).hasSize(1);
    assertThat(AssignReview.outsideSubnets(config, own, ofPeers)).isEmpty();
  }
}
