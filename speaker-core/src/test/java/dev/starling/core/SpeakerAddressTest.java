package dev.starling.core;

import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The IPs for which the node a demotes itself when its links lose their addresses. */
class SpeakerAddressTest {
  private static final ServiceIp FRONT = ServiceIp.of("203.0.113.100");
  private static final ServiceIp FRONT6 = ServiceIp.of("2001:db8::100");
  private static final ServiceIp ROUTED = ServiceIp.of("100.64.0.1");
  private static final ServiceIp BACK = ServiceIp.of("198.51.100.100");
  private static final Plan PLAN =
      Cast.plan(
          setOf("a", "b"),
          Cast.serviceOn(setOf("eth1"), false, FRONT, FRONT6, ROUTED),
          Cast.serviceOn(setOf("eth1", "eth2"), false, BACK));

  private final Hand hand = new Hand(0);
  private SortedSet<Subnet> lost = new TreeSet<>();

  SpeakerAddressTest() {
    hand.step(
        new Event.PlanChanged(
            PLAN,
            Cast.linkPolicy("a"),
            /* asked= */ true,
            /* fromFile= */ true,
            PlacementRules.NONE,
            Map.of(),
            BgpPlan.NONE,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE));
    address("eth1", "203.0.113.11/24", "2001:db8::11/64");
    address("eth2", "198.51.100.11/24");
    step(new Event.LinkSeen(Cast.link("eth1", true, false)));
    step(new Event.LinkSeen(Cast.link("eth2", true, false)));
    step(new Event.ViewInstalled(Cast.view(1, "a", "b")));
  }

  @Test
  void aLinkWithoutAnAddressOfAFamilyLosesItsIpsOfThatFamilyOnly() {
    address("eth1", "2001:db8::11/64", "169.254.7.7/16", "203.0.113.100/32");
    assertThat(demoted()).containsExactly(FRONT, ROUTED);
    assertThat(messages())
        .containsExactly(
            "The interface eth1 has no address in 203.0.113.0/24, so the host cannot reply to clients"
                + " there. This node owns the IPs there only if no other node can.");

    address("eth1", "203.0.113.12/24", "2001:db8::11/64");
    assertThat(demoted()).isEmpty();
    assertThat(messages()).isEmpty();
  }

  @Test
  void anotherCardOfTheServiceDoesNotMakeUpForTheOneInTheSubnet() {
    address("eth2");
    assertThat(demoted()).containsExactly(BACK);
  }

  @Test
  void aBusyLoopDoesNotProlongTheGraceOfALostAddress() {
    step(new Event.LinkAddressed("eth2", List.of(), List.of()));
    hand.speaker.worked(400 * Cast.MILLI_NANOS);
    hand.nowNanos += 1_000 * Cast.MILLI_NANOS;
    step(new Event.TimePassed());
    assertThat(demoted()).containsExactly(BACK);
  }

  @Test
  void anAddressMayMoveToAnotherCard() {
    address("eth2");
    address("eth1", "203.0.113.11/24", "2001:db8::11/64", "198.51.100.11/24");
    assertThat(demoted()).isEmpty();
  }

  @Test
  void aNewSubnetIsARenumbering() {
    address("eth1", "2001:db8::11/64");
    address("eth1", "10.1.0.11/16", "2001:db8::11/64");
    assertThat(demoted()).isEmpty();
  }

  @Test
  void aPeersHostOnTheHeartbeatLinkSpeaksForEveryLinkOfASpeakerThatStartsAlone() {
    ServiceIp peer = ServiceIp.of("192.0.2.2");
    var alone = new Hand(0);
    alone.step(
        new Event.PlanChanged(
            PLAN,
            Cast.linkPolicy("a"),
            /* asked= */ true,
            /* fromFile= */ true,
            PlacementRules.NONE,
            Map.of(),
            BgpPlan.NONE,
            Map.of(),
            HashOrders.NONE,
            ServiceProbePlan.NONE,
            FeatureValues.NONE));
    alone.step(
        new Event.LinkAddressed(
            "eth2", List.of(new LinkAddress(ServiceIp.of("192.0.2.1"), 24)), List.of()));
    alone.step(new Event.LinkSeen(Cast.link("eth1", true, true)));
    alone.step(new Event.LinkSeen(Cast.link("eth2", true, true)));
    alone.step(new Event.LinksConfigured());
    alone.step(new Event.ViewInstalled(Cast.view(1, "a")));
    alone.runMillis(2_000);
    assertThat(alone.status().state()).isEqualTo(SpeakerState.ISOLATED);

    for (int tenths = 0; tenths < 15; tenths++) {
      assertThat(alone.answers)
          .as("during the unknown owner's head start")
          .doesNotContainKey("eth1");
      alone.step(new Event.ProbeAnswered("eth2", peer, Cast.MACS.first()));
      alone.runMillis(100);
    }
    assertThat(alone.answers.get("eth1")).contains(FRONT);
  }

  @Test
  void aServiceWithoutAnyOfItsInterfacesIsReported() {
    step(
        new Event.LinkSeen(
            new LinkState(
                "eth1", false, false, false, false, null, 0, false, 0, false, List.of())));
    assertThat(messages())
        .containsExactly(
            "This host has no interface eth1, which the service web names, so it cannot own that service's IPs.");
  }

  private void address(String link, String... cidrs) {
    List<LinkAddress> addresses =
        Stream.of(cidrs)
            .map(cidr -> cidr.split("/", 2))
            .map(parts -> new LinkAddress(ServiceIp.of(parts[0]), Integer.parseInt(parts[1])))
            .toList();
    step(new Event.LinkAddressed(link, addresses, List.of()));
    // A lost address has a grace of one second.
    for (int passed = 0; passed <= 1_000; passed += 10) {
      hand.nowNanos += 10 * Cast.MILLI_NANOS;
      step(new Event.TimePassed());
    }
  }

  private void step(Event event) {
    hand.step(event);
    lost = hand.described().lastResortFor();
  }

  private List<ServiceIp> demoted() {
    return Stream.of(FRONT, FRONT6, ROUTED, BACK)
        .filter(ip -> lost.stream().anyMatch(subnet -> subnet.contains(ip)))
        .toList();
  }

  private List<String> messages() {
    return hand.speaker.diagnosis().problems().stream().map(Problem::message).toList();
  }
}
