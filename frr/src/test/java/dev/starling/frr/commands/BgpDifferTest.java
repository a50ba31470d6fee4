package dev.starling.frr.commands;

import static dev.starling.frr.commands.Samples.A;
import static dev.starling.frr.commands.Samples.B;
import static dev.starling.frr.commands.Samples.community;
import static dev.starling.frr.commands.Samples.converge;
import static dev.starling.frr.commands.Samples.routing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Daemon;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Needs;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BgpDifferTest {
  private static final Set<Export> PLAIN = Set.of(Export.PLAIN);

  private final BgpDiffer differ = new BgpDiffer(/* restartSeconds= */ 0);

  @Test
  void aSessionOpensLastAndAcceptsNothing() {
    List<String> commands = converge(differ, routing(Map.of(1, PLAIN), 7, A));
    assertThat(commands)
        .containsSubsequence(
            "bgp route-map delay-timer 0",
            "route-map NOTHING deny 1",
            "bgp graceful-restart-disable",
            "no bgp network import-check",
            "no bgp suppress-duplicates",
            "bgp max-med administrative 7",
            "network 198.18.0.1/32 route-map CLASS-1",
            "neighbor 10.0.0.1 shutdown",
            "neighbor 10.0.0.1 route-map NOTHING in",
            "neighbor 10.0.0.1 timers connect 1")
        .endsWith("no neighbor 10.0.0.1 shutdown");
  }

  @Test
  void theMedAndWithdrawalsGoBeforeOtherWork() {
    converge(differ, routing(Map.of(9, PLAIN), 7, A));
    assertThat(converge(differ, routing(Map.of(1, community(1)), 6, A, B)))
        .startsWith("bgp max-med administrative 6", "no network 198.18.0.9/32");
  }

  @Test
  void aPrefixThatReturnsNeedsOneCommand() {
    converge(differ, routing(Map.of(1, community(1)), 0, A));
    assertThat(converge(differ, routing(Map.of(), 0, A))).hasSize(1);
    assertThat(converge(differ, routing(Map.of(1, community(1)), 0, A)))
        .containsExactly("network 198.18.0.1/32 route-map CLASS-2");
  }

  @Test
  void atTheLimitOfClassesTheAnnouncedOnesStay() {
    Map<Integer, Set<Export>> routes = new HashMap<>();
    for (int i = 1; i < RouteClasses.CLASSES_MAX; i++) {
      routes.put(i, community(i));
    }
    converge(differ, routing(routes, 0, A));
    routes.put(0, community(0));
    assertThat(converge(differ, routing(routes, 0, A))).isEmpty();
    assertThat(differ.omissions()).singleElement().asString().contains("198.18.0.0/32", "256");
    routes.remove(1);
    assertThat(converge(differ, routing(routes, 0, A)))
        .anyMatch(line -> line.startsWith("network 198.18.0.0/32"));
    assertThat(differ.omissions()).isEmpty();
  }

  @Test
  void tooManyCommunitiesOmitOnlyTheirPrefix() {
    Set<Export> many = new HashSet<>();
    for (int i = 0; i <= Policy.COMMUNITIES_MAX; i++) {
      many.addAll(community(i));
    }
    assertThat(converge(differ, routing(Map.of(1, many, 2, PLAIN), 0, A)))
        .filteredOn(line -> line.startsWith("network"))
        .containsExactly("network 198.18.0.2/32 route-map CLASS-1");
    assertThat(differ.omissions()).singleElement().asString().contains("90 communities");
  }

  @Test
  void aPrefixKeepsItsClassWhileTheNewOneIsRefused() {
    converge(differ, routing(Map.of(1, PLAIN), 0, A));
    Routing next = routing(Map.of(1, community(1), 2, PLAIN), 0, A);
    assertThat(converge(differ, next, step -> !step.commands().contains("set community 1:1")))
        .filteredOn(line -> line.contains("network"))
        .containsExactly("network 198.18.0.2/32 route-map CLASS-1");
  }

  @Test
  void noRouteIsAnnouncedWithoutItsMed() {
    Routing routing = routing(Map.of(1, PLAIN), 7, A);
    assertThat(converge(differ, routing, step -> !step.toString().contains("max-med")))
        .noneMatch(line -> line.startsWith("network"));
  }

  @Test
  void anInternalPeerDecidesTheAsOfTheInstance() {
    Neighbor inner = Samples.plain("i", ServiceIp.of("10.0.0.3"), 65_002, 65_002);
    assertThat(converge(differ, routing(Map.of(), 0, A, inner)))
        .filteredOn(line -> line.contains("local-as"))
        .containsExactly("neighbor 10.0.0.1 local-as 65001 no-prepend replace-as");
  }

  @Test
  void aResetConcernsOneSession() {
    Routing routing = routing(Map.of(), 0, A, B);
    converge(differ, routing);
    differ.reset(B.address());
    assertThat(converge(differ, routing))
        .containsExactly("neighbor 10.0.0.2 shutdown", "no neighbor 10.0.0.2 shutdown");
  }

  @Test
  void aLinkLocalAddressIsRefusedBecauseBgpdWouldNeverConnect() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Samples.address("fe80::1"))
        .withMessageContaining("interface");
  }

  @Test
  void onlyTheNecessaryDaemonsRun() {
    assertThat(Needs.of(Router.NONE, "")).isEmpty();
    assertThat(needs("fd00::1", false, "8.4.4")).containsOnly(Daemon.BGPD);
    assertThat(needs("fd00::1", true, "10.3")).containsOnly(Daemon.BGPD);
    assertThat(needs("fd00::1", true, "8.4.4")).containsOnly(Daemon.BGPD, Daemon.ZEBRA);
    assertThat(needs("10.0.0.1", true, "")).containsOnly(Daemon.BGPD, Daemon.ZEBRA);
    assertThat(needs("eth0", false, "")).containsOnly(Daemon.BGPD, Daemon.ZEBRA);
    Neighbor watched = Samples.neighbor("10.0.0.1", true, false, BfdProfile.DEFAULT);
    assertThat(Needs.of(Samples.router(List.of(), watched), ""))
        .containsOnly(Daemon.BGPD, Daemon.BFDD);
  }

  private static Set<Daemon> needs(String address, boolean dualStack, String version) {
    Neighbor neighbor = Samples.neighbor(address, false, dualStack, null);
    return Needs.of(Samples.router(List.of(), neighbor), version);
  }
}
