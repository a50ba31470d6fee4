package dev.starling.core.health.linkcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerLinksTest {
  private static final Set<String> NODES = Set.of("a", "b", "c", "d");
  private static final List<LinkAddress> OWN =
      List.of(new LinkAddress(ServiceIp.of("192.0.2.2"), 24));

  private final PeerLinks peers = new PeerLinks("b");

  @Test
  void peersAreFoundBySubnetWhateverTheirLinksAreCalledAndTheNextNodeComesFirst() {
    peers.update(
        new TreeMap<>(
            Map.of(
                "a",
                field("ens4", "192.0.2.1"),
                "c",
                field("br0", "192.0.2.3"),
                "d",
                field("eth1", "198.51.100.4"))),
        NODES);

    assertThat(peers.targetsOf("eth1", OWN))
        .extracting(ServiceIp::text)
        .containsExactly("192.0.2.3", "192.0.2.1");
    assertThat(peers.targetsOf("eth1", List.of()))
        .extracting(ServiceIp::text)
        .containsExactly("198.51.100.4");
  }

  @Test
  void linksWithoutARoutableAddressAreMatchedByName() {
    peers.update(
        new TreeMap<>(Map.of("a", field("eth1", "fe80::1"), "c", field("eth2", "fe80::3"))), NODES);

    assertThat(peers.targetsOf("eth1", List.of(new LinkAddress(ServiceIp.of("fe80::2"), 64))))
        .containsExactly(ServiceIp.of("fe80::1"));
    assertThat(peers.subnetsOf("eth1")).isEmpty();
  }

  @Test
  void aBridgeWithTheSameAddressOnEachHostIsNoSharedSegment() {
    peers.update(new TreeMap<>(Map.of("a", field("docker0", "192.0.2.2"))), NODES);

    assertThat(peers.reportsOf("docker0", OWN)).isEmpty();
    assertThat(peers.targetsOf("docker0", OWN)).isEmpty();
  }

  @Test
  void aNodeOutsideTheViewIsProbedWhileItIsExpectedButGivesNoEvidence() {
    peers.update(new TreeMap<>(Map.of("a", field("eth1", "192.0.2.1"))), NODES);
    peers.update(new TreeMap<>(), NODES);
    assertThat(peers.reportsOf("eth1", OWN)).isEmpty();
    assertThat(peers.targetsOf("eth1", OWN)).hasSize(1);

    peers.update(new TreeMap<>(), Set.of("b"));
    assertThat(peers.targetsOf("eth1", OWN)).isEmpty();
  }

  private static List<LinkReport> field(String link, String ip) {
    var addresses = List.of(new LinkAddress(ServiceIp.of(ip), 24));
    return List.of(new LinkReport(link, addresses, Reach.PEER, true, 0, 0, 0));
  }
}
