package dev.starling.frr.commands;

import static dev.starling.frr.commands.Samples.converge;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Routing;
import dev.starling.frr.model.StaticBfdPeer;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BfdDifferTest {
  private static final BfdProfile FAST = new BfdProfile(50, 60, 3, false, 50, false, null);
  private static final List<StaticBfdPeer> STATIC =
      List.of(new StaticBfdPeer(new PeerAddress.Ip(ServiceIp.of("10.0.0.1")), null, false, FAST));

  private @Nullable ServiceIp source;
  private final BfdDiffer differ = new BfdDiffer(_ -> source);

  @Test
  void aStaticSessionIsOpenOnlyWhileTheNodeServes() {
    assertThat(Needs.of(routing(STATIC, false).router(), "")).containsOnly(Daemon.BFDD);
    assertThat(converge(differ, routing(STATIC, false)))
        .startsWith("shutdown")
        .contains("receive-interval 50", "transmit-interval 60")
        .doesNotContain("no shutdown");
    assertThat(converge(differ, routing(STATIC, true))).containsExactly("no shutdown");
    assertThat(converge(differ, routing(STATIC, false))).containsExactly("shutdown");
  }

  @Test
  void theSessionOfABgpPeerHasNoGateAndTellsTheRouterOfItsEnd() {
    assertThat(converge(differ, routing(List.of(), false, neighbor("10.0.0.1", false))))
        .endsWith("no shutdown");
    assertThat(converge(differ, Routing.NONE)).containsExactly("shutdown", "no peer 10.0.0.1");
  }

  @Test
  void anAddressWithBothHasOneSessionThatTheStaticEntryControls() {
    Neighbor both = neighbor("10.0.0.1", false);
    converge(differ, routing(List.of(), true, both));
    assertThat(converge(differ, routing(STATIC, true, both)))
        .containsExactly("receive-interval 50", "transmit-interval 60");
    assertThat(converge(differ, routing(STATIC, false, both))).containsExactly("shutdown");
    assertThat(converge(differ, routing(List.of(), false, both))).endsWith("no shutdown");
  }

  @Test
  void aMultihopSessionWaitsForARouteAndThenKeepsItsSource() {
    Routing routing = routing(List.of(), false, neighbor("10.8.0.1", true));
    assertThat(converge(differ, routing)).isEmpty();
    assertThat(differ.omissions()).singleElement().asString().contains("10.8.0.1", "no route");
    source = ServiceIp.of("10.0.0.9");
    assertThat(differ.next(routing, _ -> true).getFirst().context())
        .containsExactly("bfd", "peer 10.8.0.1 multihop local-address 10.0.0.9");
    assertThat(converge(differ, routing)).noneMatch(line -> line.contains("echo"));
    source = null;
    assertThat(converge(differ, routing)).isEmpty();
    assertThat(differ.omissions()).isEmpty();
  }

  @Test
  void anUnnumberedPeerHasAProfile() {
    converge(differ, routing(List.of(), false, neighbor("eth0", false)));
    assertThat(converge(differ, Routing.NONE)).containsExactly("no profile ON-eth0");
  }

  private static Neighbor neighbor(String address, boolean multihop) {
    return Samples.neighbor(address, multihop, false, BfdProfile.DEFAULT);
  }

  private static Routing routing(List<StaticBfdPeer> peers, boolean serving, Neighbor... more) {
    return new Routing(Samples.router(peers, more), new TreeMap<>(), 0, serving);
  }
}
