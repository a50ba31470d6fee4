package dev.starling.core.announce.l2;

import static dev.starling.core.Cast.LAN;
import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.Event;
import dev.starling.core.Hand;
import dev.starling.core.LinkState;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostSubnetsTest {
  private static final ServiceIp IP = Cast.ipOf("a", "b");
  private static final Subnet STORAGE = new Subnet(ServiceIp.of("172.16.0.0"), 24);

  private final LinkTable links = new LinkTable();

  @BeforeEach
  void twoCards() {
    links.plan(planOn(ServicePlan.ANY_LINK, IP));
    links.put(card("eth0", true, LAN));
    links.put(card("eth1", true, STORAGE));
  }

  @Test
  void aSubnetStaysLostWhenItsAddressAndItsCardGoUntilAnotherCardHasIt() {
    links.put(card("eth0", false));
    links.remove("eth0");
    links.plan(planOn(ServicePlan.ANY_LINK, IP));
    assertThat(links.impairments().lostSubnets()).containsExactly(LAN);
    links.put(card("bond0", true, LAN));
    assertThat(links.impairments().lostSubnets()).isEmpty();
  }

  @Test
  void aSubnetCountsOnceItHasAServiceIp() {
    links.put(card("eth1", false, STORAGE));
    assertThat(links.impairments().lostSubnets()).isEmpty();
    links.plan(planOn(ServicePlan.ANY_LINK, ServiceIp.of("172.16.0.9")));
    assertThat(links.impairments().lostSubnets()).containsExactly(STORAGE);
  }

  @Test
  void neitherACardThatIsLetGoNorTheDummyOfAServiceProxyIsALoss() {
    links.plan(planOn("eth1", IP));
    links.put(card("eth0", false));
    links.put(card("kube-dummy-if", false, new Subnet(IP, 32)));
    assertThat(links.impairments().lostSubnets()).isEmpty();
  }

  @Test
  void aNodeWithoutAnyIpv6AddressHasLostThemAll() {
    links.plan(planOn(ServicePlan.ANY_LINK, ServiceIp.of("fd00::1")));
    assertThat(links.impairments().lostSubnets()).containsExactly(Subnet.ALL_IPV6);
    links.put(card("eth0", true, LAN, new Subnet(ServiceIp.of("fe80::"), 64)));
    assertThat(links.impairments().lostSubnets()).isEmpty();
  }

  @Test
  void anIpIsReleasedAtOnceAndTakenBackOnlyWhenTheOthersKnow() {
    ServicePlan service = Cast.serviceOn(setOf("eth0", "eth1"), false, IP);
    Hand hand = Hand.settled(Cast.plan(setOf("a", "b"), service), "a", "b");
    hand.step(new Event.LinkSeen(card("eth1", false, LAN)));
    assertThat(hand.answered()).isEmpty();
    assertThat(hand.status().ips().getFirst().excluded()).containsEntry("a", "SUBNET_LOST");
    hand.confirmAll();
    hand.step(new Event.LinkSeen(card("eth1", true, LAN)));
    assertThat(hand.answered()).isEmpty();
    hand.confirmAll();
    assertThat(hand.answered()).containsExactly(IP);
  }

  @Test
  void aCardThatIsBackHasLostNothingOnceItHasAnAddressOfThatFamily() {
    links.put(card("eth0", false));
    links.put(card("eth0", true, new Subnet(ServiceIp.of("fd00::"), 64)));
    assertThat(links.impairments().lostSubnets()).containsExactly(LAN);
    links.put(card("eth0", true, STORAGE));
    assertThat(links.impairments().lostSubnets()).isEmpty();
  }

  @Test
  void theLongestPrefixCounts() {
    links.put(card("eth1", false, new Subnet(IP, 8)));
    assertThat(links.impairments().lostSubnets()).isEmpty();
    links.put(card("eth1", true, new Subnet(IP, 8)));
    links.put(card("eth0", false, LAN));
    assertThat(links.impairments().lostSubnets()).containsExactly(LAN);
  }

  @Test
  void ipsWithOneKeyLeaveTogetherThoughTheyAreOfTwoServices() {
    ServicePlan[] services =
        Stream.of(IP, ServiceIp.of("fd00::1"))
            .map(ip -> Cast.service(false, ip))
            .map(of -> new ServicePlan(of.name(), of.ips(), IP, of.eligibility(), false, of.why()))
            .toArray(ServicePlan[]::new);
    Hand hand = Hand.settled(Cast.plan(setOf("a", "b"), services), "a", "b");
    assertThat(hand.answered()).hasSize(2);
    hand.step(new Event.LinkSeen(card("eth0", true, LAN)));
    assertThat(hand.answered()).isEmpty();
  }

  private static Plan planOn(String link, ServiceIp ip) {
    return Cast.plan(setOf("a", "b"), Cast.serviceOn(setOf(link), false, ip));
  }

  private static LinkState card(String name, boolean usable, Subnet... subnets) {
    return new LinkState(
        name, true, true, usable, usable, null, 2, true, 0, true, List.of(subnets));
  }
}
