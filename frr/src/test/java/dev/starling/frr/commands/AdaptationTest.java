package dev.starling.frr.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import dev.starling.frr.state.Adaptation;
import dev.starling.frr.state.FrrState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptationTest implements Topology {
  private static final BfdProfile ECHO = new BfdProfile(300, 300, 3, true, 50, false, null);

  private final Adaptation adaptation = new Adaptation(this);
  private boolean far;
  private List<ServiceIp> ipv4 = List.of();

  @Test
  void anIpv4EchoWaitsForZebra() {
    Routing routing = routing("10.0.0.9", Samples.neighbor("10.0.0.1", false, false, ECHO));
    assertThat(Needs.of(routing.router(), "")).contains(Daemon.ZEBRA);
    assertThat(peer(apply(routing, "Active")).bfd()).isEqualTo(ECHO.withoutEcho());
    assertThat(peer(adaptation.apply(routing, true, Map.of(), Map.of())).bfd()).isEqualTo(ECHO);
  }

  @Test
  void theRouteToAnInternalPeerCountsOnlyWhenItsSessionComesUp() {
    Neighbor inner =
        Samples.plain("rr", ServiceIp.of("10.0.0.1"), 1, 1).withBfd(BfdProfile.DEFAULT);
    Routing routing = routing("10.0.0.9", inner);
    assertThat(peer(apply(routing, "Active")).multihop()).isFalse();
    far = true;
    Routing established = apply(routing, "Established");
    assertThat(peer(established).multihop()).isTrue();
    assertThat(NeighborCommands.session(peer(established), 1))
        .isEqualTo(NeighborCommands.session(inner, 1));
    far = false;
    assertThat(apply(routing, "Established")).isSameAs(established);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.2 10.0.1.2, 10.9.9.9, [10.0.0.2]",
    "10.0.0.2 10.0.1.2, 10.0.1.2, [10.0.1.2]",
    "'', 10.9.9.9, [10.9.9.9]",
    "'', 230.1.2.3, []",
    "'', 0.0.0.7, []"
  })
  void theNextHopIsOnTheLinkOrElseTheRouterId(String onLink, String id, String expected) {
    ipv4 =
        Stream.of(onLink.split(" ", -1))
            .filter(each -> !each.isEmpty())
            .map(ServiceIp::of)
            .toList();
    Routing routing = routing(id, Samples.neighbor("fd00::1", false, true, null));
    assertThat(apply(routing, "Active").nextHops().values()).hasToString(expected);
  }

  private Routing apply(Routing routing, String state) {
    var session = new FrrState.SessionState(state, 0, 0, 0, 0, "", Map.of(), Map.of());
    return adaptation.apply(
        routing, false, Map.of(peer(routing).address().text(), session), Map.of());
  }

  private static Neighbor peer(Routing routing) {
    return routing.router().neighbors().getFirst();
  }

  private static Routing routing(String id, Neighbor peer) {
    return new Routing(
        new Router(1, ServiceIp.of(id), 0, List.of(peer), List.of()), new TreeMap<>(), 0, false);
  }

  @Override
  public ServiceIp towards(ServiceIp peer) {
    return ServiceIp.of("fd00::2");
  }

  @Override
  public boolean isBehindGateway(ServiceIp peer) {
    return far;
  }

  @Override
  public List<ServiceIp> ipv4Beside(ServiceIp local) {
    return ipv4;
  }
}
