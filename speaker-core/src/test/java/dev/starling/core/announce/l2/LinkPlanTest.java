package dev.starling.core.announce.l2;

import static dev.starling.core.Cast.setOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Cast;
import dev.starling.core.ServicePlan;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.election.Terms;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The node is n1; the other speaker has the address 192.0.2.2. */
class LinkPlanTest {
  @Test
  void aLinkIsCheckedAgainstTheConfiguredWitnessesInItsSubnetOrElseItsGateway() {
    InetAddress witness = InetAddress.ofLiteral("192.0.2.9");
    var policy =
        new LinkPolicy(
            "a",
            InetAddress.ofLiteral("192.0.2.1"),
            new LinkPolicy.BindLink(),
            List.of(witness),
            Set.of(),
            false);
    var plan = new LinkPlan(Cast.plan(Cast.setOf("a")), policy);
    List<InetAddress> gateway = List.of(InetAddress.ofLiteral("198.51.100.1"));
    List<LinkAddress> near = List.of(new LinkAddress(ServiceIp.of("192.0.2.1"), 24));
    List<LinkAddress> far = List.of(new LinkAddress(ServiceIp.of("198.51.100.7"), 24));
    SortedSet<ServiceIp> none = new TreeSet<>();

    assertThat(plan.checkedWitnesses(gateway, none, near)).containsExactly(new ServiceIp(witness));
    assertThat(plan.checkedWitnesses(gateway, none, far))
        .containsExactly(ServiceIp.of("198.51.100.1"));
    assertThat(plan.checkedWitnesses(List.of(), none, far)).isEmpty();
    assertThat(plan.checkedWitnesses(List.of(), none, List.of()))
        .containsExactly(new ServiceIp(witness));
  }

  private static final SortedSet<ServiceIp> WEB = new TreeSet<>(Set.of(ServiceIp.of("192.0.2.80")));
  private static final SortedSet<ServiceIp> MAIL =
      new TreeSet<>(Set.of(ServiceIp.of("192.0.2.25")));
  private static final ServicePlan ON_ETH0 =
      ServicePlan.alike("web", WEB, setOf("eth0"), null, false);

  @Test
  void aLinkKnowsEveryIpOnItAndWhichOfThemThisNodeMayOwn() {
    var mail = ServicePlan.alike("mail", MAIL, setOf("eth0", "eth1"), setOf("n2"), true);
    SortedSet<ServiceIp> both = new TreeSet<>(WEB);
    both.addAll(MAIL);

    assertThat(plan(ON_ETH0, mail).addressesByLink(setOf()))
        .containsExactly(
            Map.entry("eth0", new LinkAddresses(both, WEB, false)),
            Map.entry("eth1", new LinkAddresses(MAIL, new TreeSet<>(), false)));
  }

  @Test
  void aServiceForAnyLinkIsOnEachGeneralLinkAndOnThoseThatItNames() {
    SortedMap<String, Terms> nodes = new TreeMap<>();
    nodes.put("n1", new Terms(0, setOf(ServicePlan.ANY_LINK)));
    nodes.put("n2", new Terms(0, setOf("bond0")));
    var service =
        new ServicePlan("web", WEB, null, new Eligibility.Listed(nodes), false, new TreeMap<>());

    assertThat(plan(service).addressesByLink(setOf("eth0", "eth1")))
        .containsExactly(
            Map.entry("bond0", new LinkAddresses(WEB, new TreeSet<>(), false)),
            Map.entry("eth0", new LinkAddresses(WEB, WEB, true)),
            Map.entry("eth1", new LinkAddresses(WEB, WEB, true)));
  }

  @Test
  void aNamedLinkIsMarkedGeneralBeforeAServiceNamesNone() {
    assertThat(plan(ON_ETH0).addressesByLink(setOf("eth0", "eth1")))
        .containsExactly(Map.entry("eth0", new LinkAddresses(WEB, WEB, true)));
  }

  @Test
  void theWitnessesAreTheGatewaysExceptSpeakersAndServiceIps() {
    assertThat(witnesses("192.0.2.254", "fe80::1")).containsExactly("192.0.2.254", "fe80::1");
    assertThat(witnesses("192.0.2.2", "192.0.2.254")).containsExactly("192.0.2.254");
    assertThat(witnesses("192.0.2.2")).isEmpty();
    assertThat(witnesses("192.0.2.80")).isEmpty();
  }

  @Test
  void theLinkLocalAddressOfASpeakerThatIsTheGatewayIsNoWitness() {
    assertThat(witnesses("192.0.2.2", "fe80::2")).isEmpty();
  }

  private static List<String> witnesses(String... gateways) {
    List<InetAddress> addresses = Stream.of(gateways).map(InetAddress::ofLiteral).toList();
    return plan(ON_ETH0).witnesses(addresses, WEB).stream()
        .map(address -> new ServiceIp(address).text())
        .toList();
  }

  private static LinkPlan plan(ServicePlan... services) {
    return new LinkPlan(Cast.plan(setOf("n1", "n2"), services), Cast.linkPolicy("n1"));
  }
}
