package dev.starling.core.step.bgpplan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.sim.Neighbors;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PeerMergeTest {
  private final PeerMerge merge = new PeerMerge("n1", InetAddress.ofLiteral("10.0.0.11"));

  private static PeerCandidate peer(int host, long remoteAs, long localAs, @Nullable String id) {
    Neighbor neighbor =
        Neighbors.plain("p" + host, ServiceIp.of("10.0.0." + host), remoteAs, localAs);
    return new PeerCandidate(
        neighbor,
        localAs,
        id == null ? null : ServiceIp.of(id),
        "p" + host + "/" + localAs,
        new TreeMap<>());
  }

  private Peering merged(Peering before, PeerCandidate... peers) {
    return merge.merge(BgpSettings.NONE, List.of(peers), List.of(), before);
  }

  @Test
  void theSettingsWinOverAnotherSourceWithTheSameAddress() {
    PeerCandidate own = peer(1, 65000, 65001, null);
    var settings =
        new BgpSettings(true, 65001L, null, 0, false, Duration.ZERO, List.of(own), List.of());
    Peering result =
        merge.merge(settings, List.of(peer(1, 65000, 65002, null)), List.of(), Peering.NONE);
    assertThat(result.peers()).containsExactly(own);
    assertThat(result.router().id()).hasToString("10.0.0.11");
    assertThat(result.rejected())
        .containsExactly(
            new Rejection(
                "p1/65002", "overridden", "p1/65001 has the same address, 10.0.0.1", false));
  }

  @Test
  void aNewPeerChangesNeitherTheAsNorTheIdOfRunningSessions() {
    PeerCandidate running = peer(2, 65000, 65001, "1.1.1.1");
    Peering result =
        merged(
            merged(Peering.NONE, running),
            peer(1, 65000, 65002, null),
            peer(3, 65000, 65001, "2.2.2.2"),
            running);
    assertThat(result.router().as()).isEqualTo(65001);
    assertThat(result.router().id()).hasToString("1.1.1.1");
    assertThat(result.router().neighbors())
        .extracting(Neighbor::localAs)
        .containsExactly(65002L, 65001L);
    assertThat(result.rejected()).extracting(Rejection::reason).containsExactly("routerIdDiffers");
  }

  @Test
  void theFirstInternalPeerSetsTheAs() {
    Peering result =
        merged(
            Peering.NONE,
            peer(1, 65000, 65001, null),
            peer(2, 65002, 65002, null),
            peer(3, 65003, 65003, null));
    assertThat(result.router().as()).isEqualTo(65002);
    assertThat(result.rejected())
        .extracting(Rejection::what, Rejection::reason)
        .containsExactly(tuple("p3/65003", "localAsDiffers"));
  }

  @Test
  void peersBeyondTheLimitAreNamed() {
    Peering result =
        merged(
            Peering.NONE,
            IntStream.rangeClosed(1, 65)
                .mapToObj(host -> peer(host, 1, 2, null))
                .toArray(PeerCandidate[]::new));
    assertThat(result.peers()).hasSize(64);
    assertThat(result.rejected()).extracting(Rejection::what).containsExactly("p65/2");
  }

  @Test
  void nodesWithoutIpv4GetDistinctUnicastIds() {
    List<ServiceIp> ids =
        IntStream.range(0, 500)
            .mapToObj(
                i ->
                    new PeerMerge("n" + i, InetAddress.ofLiteral("2001:db8::1"))
                        .merge(BgpSettings.NONE, List.of(), List.of(), Peering.NONE)
                        .router()
                        .id())
            .toList();
    assertThat(ids)
        .doesNotHaveDuplicates()
        .noneMatch(id -> id.isIpv6() || id.address().isMulticastAddress());
  }

  @Test
  void aNewInternalPeerOrRouterIdResetsNoRunningSession() {
    PeerCandidate running = peer(1, 65000, 65001, null);
    Peering result = merged(Peering.NONE, running);
    for (int i = 0; i < 2; i++) {
      result =
          merged(result, running, peer(2, 65002, 65002, null), peer(3, 65000, 65001, "9.9.9.9"));
      assertThat(result.router().as()).isEqualTo(65001);
      assertThat(result.router().id()).hasToString("10.0.0.11");
      assertThat(result.router().neighbors())
          .extracting(Neighbor::name)
          .containsExactly("p1", "p3");
      assertThat(result.rejected())
          .extracting(Rejection::reason)
          .containsExactly("localAsDiffers", "routerIdPending");
    }
  }

  @Test
  void removingThePeerThatGaveTheRouterIdKeepsIt() {
    PeerCandidate stays = peer(1, 65000, 65001, null);
    Peering both = merged(Peering.NONE, stays, peer(2, 65000, 65001, "9.9.9.9"));
    assertThat(both.rejected()).isEmpty();
    assertThat(merged(both, stays).router().id()).hasToString("9.9.9.9");
  }

  @Test
  void anEditOfTheOnlyPeerChangesTheAsAndTheId() {
    Peering result =
        merged(merged(Peering.NONE, peer(1, 65000, 65001, null)), peer(1, 65002, 65002, "9.9.9.9"));
    assertThat(result.router().as()).isEqualTo(65002);
    assertThat(result.router().id()).hasToString("9.9.9.9");
    assertThat(result.rejected()).isEmpty();
  }
}
