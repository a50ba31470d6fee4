package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The links of a speaker whose services are in its file. */
class PortsTest extends PortsCase {
  @Test
  void aConfigurationIsConfirmedAndItsLinksFollowOnceTheyAreSeen() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));

    assertThat(ports.names()).containsExactly("eth0");
    assertThat(events()).containsExactly(new Event.LinksConfigured());
    ports.tick();
    assertThat(events()).isEmpty();

    ports.seen(UP);

    assertThat(links()).singleElement().satisfies(l -> assertThat(l.usable()).isTrue());
    assertThat(kept).contains("eth0 2");
  }

  @Test
  void aNeighbourIsAskedOnlyOnTheLinksOfItsSubnet() {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);

    assertThat(table.onLinksOf(ServiceIp.of("192.0.2.7"), (String link, MacAddress _) -> link))
        .containsExactly("eth0");
    assertThat(table.onLinksOf(ServiceIp.of("203.0.113.7"), (String link, MacAddress _) -> link))
        .isEmpty();
  }

  @Test
  void eachChangeIsToldOnce() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    events();

    ports.seen(UP);
    ports.tick();
    assertThat(links()).isEmpty();

    ports.seen(LinkInfo.absent("eth0"));
    assertThat(links()).singleElement().satisfies(l -> assertThat(l.present()).isFalse());
  }

  @Test
  void aLinkThatComesBackJoinsItsGroupsAnew() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    ports.seen(LinkInfo.absent("eth0"));
    ports.seen(UP);

    assertThat(kept.getLast()).isEqualTo("eth0 2 anew");
  }

  @Test
  void aCaptureThatEndsIsToldAndOpenedAgainByATick() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    events();
    InMemoryLink link = opener.opened.getFirst();
    link.close();
    ports.tick();
    assertThat(links()).singleElement().satisfies(l -> assertThat(l.usable()).isFalse());
  }

  @Test
  void theDefaultGatewayOfTheLinkIsItsWitnessUnlessTheFileNamesOne() throws InterruptedException {
    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.254")));
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    assertThat(links().getLast().witness()).isTrue();

    ports.configure(Configs.links(Configs.THREE + "witness: [\"2001:db8::1\"]\n"));
    assertThat(links().getLast().witness()).isFalse();
  }

  @Test
  void aGatewayThatIsASpeakerOrAServiceIpIsNoWitness() throws InterruptedException {
    for (String gateway : List.of("192.0.2.2", "192.0.2.80")) {
      routes.put("eth0", List.of(InetAddress.ofLiteral(gateway)));
      ports.configure(Configs.links(Configs.THREE));
      ports.seen(UP);
      now += 5_000_000_000L;
      ports.tick();
      assertThat(links()).as(gateway).isNotEmpty().noneMatch(LinkState::witness);
      ports.seen(LinkInfo.absent("eth0"));
      events();
    }
  }

  @Test
  void aGatewayThatComesLaterIsNoticedWithinFiveSeconds() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    assertThat(links().getLast().witness()).isFalse();
    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.254")));

    now += 5_000_000_000L;
    ports.tick();

    assertThat(links().getLast().witness()).isTrue();
  }

  @Test
  void aServiceWithoutInterfaceWaitsForTheBindAddress() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE.replace("    interfaces: [eth0]\n", "")));
    assertThat(events()).containsExactly(new Event.LinksConfigured());
    assertThat(ports.names()).isEmpty();

    interfaces.bindLink = "bond0";
    ports.interfacesChanged();
    now += 1_000_000_000L;
    ports.tick();

    assertThat(ports.names()).containsExactly("bond0");
    assertThat(events()).isEmpty();

    interfaces.bindLink = null;
    ports.interfacesChanged();
    now += 1_000_000_000L;
    ports.tick();
    assertThat(ports.names()).as("an address that is away for a while").containsExactly("bond0");
  }

  @Test
  void aLinkThatIsWantedNoLongerIsClosedAndGone() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    events();

    ports.configure(Configs.links(Configs.THREE.replace("[eth0]", "[eth1]")));

    assertThat(ports.names()).containsExactly("eth1");
    assertThat(links())
        .extracting(link -> link.name() + " " + link.present())
        .containsExactly("eth0 false");
  }

  @Test
  void whatIsOwnedIsAnsweredForAndNothingAfterTheSilence() {
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);
    SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();
    answers.put("eth0", new TreeSet<>(List.of(ServiceIp.of("192.0.2.80"))));
    table.publish(answers);
    InMemoryLink link = opener.opened.getFirst();

    link.deliver(question("192.0.2.80"));
    assertThat(link.takeSent()).hasSize(1);

    table.silence();
    table.publish(answers);
    link.deliver(question("192.0.2.80"));
    assertThat(link.takeSent()).isEmpty();
  }

  @Test
  void aPortThatComesLaterAnswersForWhatIsOwnedAlready() {
    SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();
    answers.put("eth0", new TreeSet<>(List.of(ServiceIp.of("192.0.2.80"))));
    table.publish(answers);
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);

    opener.opened.getFirst().deliver(question("192.0.2.80"));

    assertThat(opener.opened.getFirst().takeSent()).hasSize(1);
  }

  @Test
  void aStrangersClaimAndAWitnessesWordBecomeEvents() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE + "witness: [\"192.0.2.254\"]\n"));
    ports.seen(UP);
    events();

    opener.opened.getFirst().deliver(arp("192.0.2.80", "192.0.2.80"));
    opener.opened.getFirst().deliver(answerOf("192.0.2.254"));

    assertThat(events())
        .containsExactly(
            new Event.ForeignClaim(ServiceIp.of("192.0.2.80"), "eth0", STRANGER.toString(), true),
            new Event.WitnessHeard("eth0"));
  }

  @Test
  void aLinkThatCannotBeOpenedIsNamedAsAFault() {
    opener.refusing = true;
    ports.configure(Configs.links(Configs.THREE));
    ports.seen(UP);

    assertThat(table.all())
        .singleElement()
        .satisfies(port -> assertThat(port.refusal()).isEqualTo("told to"));
  }

  private static byte[] answerOf(String witness) {
    MacAddress ours = Objects.requireNonNull(UP.mac());
    return new ArpPacket(
            new Ethernet(ours, STRANGER),
            ArpPacket.Operation.REPLY,
            STRANGER,
            IpAddresses.ipv4(InetAddress.ofLiteral(witness).getAddress(), 0),
            ours,
            IpAddresses.ipv4(InetAddress.ofLiteral("192.0.2.1").getAddress(), 0))
        .encode();
  }

  @Test
  void aGatewayWhoseRouteIsGoneIsStillTheWitness() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE));
    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.254")));
    ports.seen(UP);
    assertThat(links()).last().matches(LinkState::witness);
    routes.clear();
    now += 60_000_000_000L;
    ports.tick();
    assertThat(links()).allMatch(LinkState::witness);
  }

  @Test
  void atTheStartTheCoreHearsOfNoLinkThatWorksBeforeThoseThatDoNot() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE.replace("[eth0]", "[eth0, eth1]")));
    ports.seen(UP);
    ports.tick();
    ports.seen(LinkInfo.absent("eth1"));

    assertThat(links()).extracting(LinkState::name).containsExactly("eth1", "eth0");
  }

  @Test
  void theListOfAllLinksPrecedesTheFirstOfThem() throws InterruptedException {
    ports.configure(Configs.links(Configs.THREE.replace("[eth0]", "[eth0, eth1]")));
    ports.seen(UP);
    ports.seen(LinkInfo.absent("eth1"));

    assertThat(events().stream().takeWhile(it -> !(it instanceof Event.LinkSeen)))
        .containsOnlyOnce(new Event.LinksListed(Set.of("eth0", "eth1")));
  }
}
