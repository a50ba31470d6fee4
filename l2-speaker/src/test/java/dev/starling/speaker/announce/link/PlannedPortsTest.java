package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.Silence;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The links of a speaker whose services come from the cluster. */
class PlannedPortsTest extends PortsCase {
  @Test
  void anInterfaceThatNoServiceNamesServesThoseThatNameNone() throws InterruptedException {
    interfaces.all.addAll(List.of("eth0", "eth1", "veth7"));
    var ip = ServiceIp.of("192.0.2.80");
    var service =
        ServicePlan.alike(
            "web",
            new TreeSet<>(List.of(ip)),
            new TreeSet<>(List.of(ServicePlan.ANY_LINK)),
            null,
            false);
    configure(service, "^veth");
    assertThat(ports.names()).containsExactly("eth0", "eth1");
    ports.seen(UP);
    ports.seen(FakeOpener.up("eth1"));
    assertThat(links()).hasSize(2).allMatch(link -> link.general());

    interfaces.all.remove("eth1");
    interfaces.all.add("eth2");
    now += 1_000_000_000L;
    int listings = interfaces.listings;
    ports.tick();
    assertThat(interfaces.listings).as("listings without an event").isEqualTo(listings);
    assertThat(ports.hasPendingWork()).isFalse();

    ports.interfacesChanged();
    assertThat(ports.hasPendingWork()).isTrue();
    ports.tick();

    assertThat(ports.names()).containsExactly("eth0", "eth2");
  }

  @Test
  void anInterfaceIsGeneralAlsoWhereEachServiceNamesItsOwn() throws InterruptedException {
    interfaces.all.addAll(List.of("eth0", "eth1"));
    var service =
        ServicePlan.alike(
            "web",
            new TreeSet<>(List.of(ServiceIp.of("192.0.2.80"))),
            new TreeSet<>(List.of("eth0")),
            null,
            false);
    configure(service);
    ports.seen(UP);

    assertThat(ports.names()).containsExactly("eth0");
    assertThat(links()).singleElement().satisfies(link -> assertThat(link.general()).isTrue());

    interfaces.all.add("pod7");
    ports.interfacesChanged();
    now += 1_000_000_000L;
    ports.tick();
    assertThat(events()).as("no service uses it").isEmpty();
    assertThat(interfaces.listings).isZero();
  }

  @Test
  void whatTheGatewayAndTheNodeItselfAnswerForIsNobodysServiceIp() throws InterruptedException {
    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.254")));
    SortedSet<ServiceIp> ips = new TreeSet<>();
    for (String ip : List.of("192.0.2.1", "192.0.2.80", "192.0.2.254")) {
      ips.add(ServiceIp.of(ip));
    }
    var service = ServicePlan.alike("web", ips, new TreeSet<>(List.of("eth0")), null, false);
    configure(service);
    SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();
    answers.put("eth0", ips);
    table.publish(answers);
    ports.seen(UP);
    ports.tick();

    InMemoryLink link = opener.opened.getFirst();
    for (ServiceIp ip : ips) {
      link.deliver(question(ip.text()));
    }
    assertThat(link.takeSent()).as("192.0.2.80 alone").hasSize(1);
    assertThat(ports.withheld())
        .extracting(each -> each.what() + ": " + each.reason())
        .containsExactly("192.0.2.1 on eth0: ipOfLink", "192.0.2.254 on eth0: ipOfGateway");
    assertThat(kept.getLast()).isEqualTo("eth0 1");
    assertThat(events())
        .as("the core knows the addresses before the link is usable")
        .endsWith(
            new Event.AddressesReserved(
                new TreeMap<>(
                    Map.of(
                        ServiceIp.of("192.0.2.1"), Silence.IP_OF_LINK,
                        ServiceIp.of("192.0.2.254"), Silence.IP_OF_GATEWAY))),
            new Event.LinkAddressed(
                "eth0",
                List.of(new LinkAddress(ServiceIp.of("192.0.2.1"), 24)),
                List.of(ServiceIp.of("192.0.2.254"))),
            new Event.LinkSeen(table.all().iterator().next().state()));

    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.80")));
    now += 5_000_000_000L;
    ports.tick();
    link.deliver(question("192.0.2.80"));
    assertThat(link.takeSent()).isEmpty();
    assertThat(ports.withheld()).hasSize(2);

    ports.configure(Configs.links(Configs.THREE));
    link.deliver(question("192.0.2.80"));
    assertThat(link.takeSent()).as("a file is its owner's word").hasSize(1);
    assertThat(ports.withheld()).isEmpty();
    assertThat(events()).contains(new Event.AddressesReserved(new TreeMap<>()));
  }

  @Test
  void ofTooManyInterfacesThoseAreUsedThatServicesNameOrAreLikelyToNeed() {
    for (int i = 0; i < 100; i++) {
      interfaces.all.add("cali" + i);
    }
    interfaces.all.addAll(List.of("wan0", "wan1", "wan2"));
    interfaces.likely.add("wan1");
    interfaces.bindLink = "wan2";
    SortedSet<ServiceIp> ips = new TreeSet<>(List.of(ServiceIp.of("192.0.2.80")));
    SortedSet<String> links = new TreeSet<>(List.of("bond0", ServicePlan.ANY_LINK));
    configure(ServicePlan.alike("web", ips, links, null, false));

    assertThat(ports.names())
        .contains("bond0", "wan1", "wan2", "cali0")
        .doesNotContain("wan0")
        .hasSizeBetween(60, 64);
  }

  @Test
  void theServiceIpsThatAProxyKeepsOnALinkWithoutArpAreNoneOfTheNode() {
    interfaces.all.addAll(List.of("eth0", "kube-dummy-if"));
    SortedSet<ServiceIp> ips = new TreeSet<>(List.of(ServiceIp.of("192.0.2.80")));
    SortedSet<String> all = new TreeSet<>(List.of(ServicePlan.ANY_LINK));
    configure(ServicePlan.alike("web", ips, all, null, false));
    SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();
    answers.put("eth0", ips);
    table.publish(answers);
    ports.seen(UP);
    var kept = List.of(new LinkInfo.Assigned(InetAddress.ofLiteral("192.0.2.80"), 32));
    ports.seen(
        new LinkInfo(
            "kube-dummy-if", true, 8, true, true, 1, FakeOpener.MAC, true, "", 1500, kept));
    ports.tick();

    opener.opened.getFirst().deliver(question("192.0.2.80"));

    assertThat(opener.opened.getFirst().takeSent()).hasSize(1);
    assertThat(ports.withheld()).isEmpty();
  }

  private void configure(ServicePlan service, String... notGeneral) {
    Plan plan = new Plan(new TreeSet<>(List.of("n1")), List.of(service));
    ports.configure(new Effect.ConfigureLinks(plan, Configs.clusterPolicy(notGeneral)));
  }
}
