package dev.starling.core.announce.l2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.LinkState;
import dev.starling.core.ServicePlan;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.ServiceRule;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StrandedIpsTest {
  private static final ServiceIp FRONT_IP = ServiceIp.of("192.0.2.80");
  private static final ServiceIp BACK_IP = ServiceIp.of("198.51.100.80");
  private static final Subnet FRONT = new Subnet(ServiceIp.of("192.0.2.0"), 24);
  private static final Subnet BACK = new Subnet(ServiceIp.of("198.51.100.0"), 24);
  private static final List<ServicePlan> SERVICES =
      List.of(Cast.serviceOn(Cast.setOf("eth0", "eth1"), false, FRONT_IP, BACK_IP));

  private StrandedIps stranded = new StrandedIps(SERVICES, PlacementRules.NONE);

  @Test
  void aSilentLinkStrandsOnlyTheIpsOfItsSubnet() {
    SortedSet<ServiceIp> ips = whileSilent(link("eth0", FRONT), link("eth1", BACK));
    assertThat(ips).containsExactly(FRONT_IP);
    assertThat(whileSilent(link("eth0", FRONT), link("eth1", BACK))).isSameAs(ips);
  }

  @Test
  void soDoesALinkThatIsDown() {
    assertThat(stranded.of(List.of(link("eth1", BACK)), Set.of(FRONT), Set.of()))
        .containsExactly(FRONT_IP);
  }

  @Test
  void aSecondLinkInTheSubnetStillReachesThem() {
    assertThat(whileSilent(link("eth0", FRONT), link("eth1", FRONT))).isEmpty();
  }

  @Test
  void aNodeWithOneLinkKeepsNoPeerFromThem() {
    assertThat(whileSilent(link("eth0", FRONT))).isEmpty();
  }

  @Test
  void aServiceWhoseIpsStayTogetherIsStrandedAsAWhole() {
    var together = new ServiceRule(Preference.NONE, FRONT_IP, ServiceHealth.HEALTHY);
    stranded =
        new StrandedIps(
            SERVICES, new PlacementRules(Preference.NONE, new TreeMap<>(Map.of("web", together))));
    assertThat(whileSilent(link("eth0", FRONT), link("eth1", BACK)))
        .containsExactly(FRONT_IP, BACK_IP);
  }

  private SortedSet<ServiceIp> whileSilent(LinkState... links) {
    return stranded.of(List.of(links), Set.of(), Set.of("eth0"));
  }

  private static LinkState link(String name, Subnet subnet) {
    return new LinkState(name, true, true, true, true, null, 2, true, 0, false, List.of(subnet));
  }
}
