package dev.starling.speaker.announce.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.link.HostNetwork;
import dev.starling.arpndp.link.HostNetwork.Arp;
import dev.starling.core.Effect.SetAddresses;
import dev.starling.core.Event;
import dev.starling.core.announce.address.CardAddress;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.settings.host.FakeHost;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressKeeperTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String IP = "192.0.2.100";

  private final FakeHost host = new FakeHost();
  private long nanos;
  private long requests;
  private Map<ServiceIp, CardAddress> cards = Map.of();
  private boolean joined = true;
  private ServiceIp ip = ServiceIp.of(IP);
  private Set<String> refused = Set.of();
  private final AddressKeeper keeper =
      new AddressKeeper(host, this::posted, () -> nanos, () -> this.joined);

  private enum Wish {
    WANTED,
    FADING,
    STANDBY
  }

  private void posted(Event event) {
    if (event instanceof Event.AddressesRefused(Set<String> services)) {
      refused = services;
    } else {
      host.changes.add("confirm");
    }
  }

  /** Makes a request a second after the last, and returns what it changes. */
  private List<String> request(Wish wish) {
    keeper.apply(next(wish), nanos);
    return host.changes;
  }

  private SetAddresses next(Wish wish) {
    nanos += SECOND;
    host.changes.clear();
    return new SetAddresses(
        ++requests,
        new TreeMap<>(Map.of(ip, "web")),
        new TreeSet<>(wish == Wish.WANTED ? Set.of(ip) : Set.of()),
        new TreeSet<>(wish == Wish.FADING ? Set.of(ip) : Set.of()),
        5,
        cards,
        FeatureValues.NONE);
  }

  @Test
  void aClaimOnAnUnchangedHostIsConfirmedBeforeTheHostIsRead() {
    request(Wish.STANDBY);
    for (int claims = 0; claims < 2; claims++) {
      SetAddresses claim = next(Wish.WANTED);
      keeper.addAtOnce(claim, nanos);
      assertThat(leases()).containsExactly("lo/32");
      assertThat(host.changes).endsWith("confirm");
      keeper.apply(claim, nanos);
      assertThat(host.changes).containsOnlyOnce("confirm");
      request(Wish.STANDBY);
      assertThat(leases()).isEmpty();
    }
    assertThat(causes()).isEmpty();
  }

  @Test
  void noAddressIsAddedAtOnceBeforeTheSpeakerHasJoined() {
    joined = false;
    request(Wish.STANDBY);
    keeper.addAtOnce(next(Wish.WANTED), nanos);
    assertThat(host.changes).isEmpty();
  }

  private List<String> causes() {
    return keeper.problems().stream().map(Problem::cause).toList();
  }

  private void onCards(int prefixLength, String... links) {
    cards = Map.of(ip, new CardAddress(prefixLength, Set.of(links), ServiceIp.of("10.0.0.1")));
  }

  private List<String> leases() {
    return host.addresses.stream()
        .filter(HostNetwork.Address::managed)
        .map(each -> host.devices.get(each.device() - 1).name() + "/" + each.prefixLength())
        .toList();
  }

  @Test
  void anAddressFollowsItsModeItsCardAndItsPrefix() {
    host.configure("10.0.0.1", FakeHost.CARD);
    host.devices.add(new HostNetwork.Device(4, "eth1", true, new HostNetwork.Arp(1, 2)));
    request(Wish.WANTED);
    onCards(24, "*");
    request(Wish.WANTED);
    assertThat(leases()).as("the link of bind").containsExactly("eth0/24");
    onCards(24, "eth0", "eth1");
    request(Wish.WANTED);
    assertThat(leases()).as("the card without an address").containsExactly("eth1/24");
    host.configure("192.0.2.1", FakeHost.CARD);
    keeper.verify();
    assertThat(leases()).as("the card in the subnet").containsExactly("eth0/24");
    onCards(25, "eth0");
    request(Wish.WANTED);
    keeper.verify();
    assertThat(leases()).containsExactly("eth0/25");
    assertThat(causes()).isEmpty();
    keeper.close();
    assertThat(leases()).isEmpty();
    assertThat(host.addresses).hasSize(2);
  }

  @Test
  void anotherProgramsAddressOnTheCardIsNeitherRenewedNorRemoved() {
    host.configure(IP, FakeHost.CARD);
    onCards(24, "eth0");
    assertThat(request(Wish.WANTED)).containsExactly("sysctl 2 1 2", "confirm");
    assertThat(request(Wish.STANDBY)).containsExactly("confirm");
    assertThat(causes()).containsExactly("address_on_card");
  }

  @Test
  void theSysctlsPrecedeTheAddressAndTheAddressPrecedesTheConfirmation() {
    assertThat(request(Wish.WANTED)).containsExactly("sysctl 2 1 2", "add " + IP, "confirm");
    assertThat(keeper.links()).isEqualTo(Map.of(IP, List.of("lo")));
    assertThat(request(Wish.WANTED)).containsExactly("confirm", "renew " + IP);
    assertThat(request(Wish.FADING)).containsExactly("confirm");
    assertThat(request(Wish.STANDBY)).containsExactly("confirm", "remove " + IP);
    assertThat(request(Wish.FADING)).containsExactly("confirm");
    assertThat(causes()).isEmpty();
  }

  @Test
  void aRestartLeavesTheAddressUntilTheNextSpeakerAdoptsIt() {
    request(Wish.WANTED);
    keeper.closeKeeping(Set.of(ip), /* leftovers= */ true);
    assertThat(host.addresses).hasSize(1);

    assertThat(request(Wish.STANDBY)).containsExactly("confirm");
    keeper.adoptLeftovers();
    assertThat(request(Wish.STANDBY)).containsExactly("confirm", "remove " + IP);
  }

  @Test
  void aRestartRemovesAnAddressThatDoesNotSurviveIt() {
    request(Wish.WANTED);
    keeper.closeKeeping(Set.of(), /* leftovers= */ false);
    assertThat(host.addresses).isEmpty();
  }

  @Test
  void aStopBeforeTheFirstClaimRemovesThePreviousSpeakersAddress() {
    request(Wish.WANTED);
    keeper.closeKeeping(Set.of(ip), /* leftovers= */ true);
    request(Wish.STANDBY);

    keeper.closeKeeping(Set.of(), /* leftovers= */ true);

    assertThat(host.addresses).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void aProlongedAddressIsLeftAloneAndOutlastsTheStopIfItIsInUse(boolean used, int left) {
    request(Wish.WANTED);
    keeper.prolong(Map.of(ip, 300));
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(request(Wish.STANDBY)).containsExactly("confirm");
    keeper.closeKeeping(used ? Set.of(ip) : Set.of(), /* leftovers= */ true);
    assertThat(host.addresses).hasSize(left).allMatch(each -> each.validSeconds() == 300);
  }

  @Test
  void aStopGivesTheOperatorsAddressNoLifetime() {
    host.configure(IP, HostNetwork.LOOPBACK);
    keeper.prolong(Map.of(ip, 300));
    assertThat(host.changes).isEmpty();
  }

  @Test
  void aDeletedAddressReturnsOnlyWhileTheLoopRuns() {
    request(Wish.WANTED);
    host.addresses.clear();
    keeper.verify();
    assertThat(host.addresses).hasSize(1);

    nanos += 2 * SECOND;
    host.addresses.clear();
    keeper.verify();
    assertThat(host.addresses).isEmpty();
  }

  @Test
  void nothingChangesBeforeTheSpeakerHasJoined() {
    joined = false;
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    host.lease(IP, 3);
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(request(Wish.STANDBY)).containsExactly("confirm");
    keeper.close();
    assertThat(host.changes).containsOnly("confirm");
    joined = true;
    assertThat(request(Wish.WANTED)).containsExactly("sysctl 2 1 2", "confirm", "renew " + IP);
  }

  @Test
  void anAddressThatThisSpeakerNeverWantedStays() {
    host.lease(IP, 3);
    host.lease("192.0.2.7", 3);
    assertThat(request(Wish.STANDBY)).containsExactly("sysctl 2 1 2", "confirm");
    request(Wish.WANTED);
    keeper.close();
    assertThat(host.addresses).singleElement().matches(left -> left.validSeconds() == 3);
  }

  @Test
  void anAddressThatTheOperatorMakesPermanentIsNeverTouchedAgain() {
    request(Wish.WANTED);
    host.addresses.clear();
    host.configure(IP, HostNetwork.LOOPBACK);
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(request(Wish.STANDBY)).containsExactly("confirm");
    assertThat(causes()).containsExactly("address_permanent");
    assertThat(refused).isEmpty();
    keeper.close();
    assertThat(host.addresses).hasSize(1);
  }

  @Test
  void anAddressOnACardIsReportedAndAlsoPutOnLoopback() {
    host.configure(IP, FakeHost.CARD);
    assertThat(request(Wish.WANTED)).contains("add " + IP);
    assertThat(keeper.problems().getFirst().message()).startsWith("eth0 has " + IP);
    assertThat(keeper.links()).isEqualTo(Map.of(IP, List.of("eth0", "lo")));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 2, 0, 0, ''",
    "3, 2, 0, 0, ''",
    "0, 0, 2, 2, ''",
    "4, 0, 8, 2, ''",
    "0, 1, 2, 1, sysctl 2 2 2",
    "0, 2, 0, 0, sysctl 2 1 0"
  })
  void aSysctlIsRaisedOnlyWhereItIsNeeded(
      int allIgnore, int allAnnounce, int ignore, int announce, String change) {
    host.all = new Arp(allIgnore, allAnnounce);
    host.cardHas(new Arp(ignore, announce));
    assertThat(String.join("", request(Wish.STANDBY))).isEqualTo(change + "confirm");
    assertThat(causes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "4, 2, 1, 2, all.arp_ignore is 4",
    "1, 2, 7, 2, eth0.arp_ignore is 7",
    "9, 2, 1, 2, all.arp_ignore is 9",
    "1, 3, 1, 2, all.arp_announce is 3"
  })
  void anUndefinedSysctlRemovesTheAddressAndDemotesTheNode(
      int allIgnore, int allAnnounce, int ignore, int announce, String setting) {
    request(Wish.WANTED);
    host.all = new Arp(allIgnore, allAnnounce);
    host.cardHas(new Arp(ignore, announce));
    keeper.verify();
    assertThat(host.addresses).isEmpty();
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(keeper.problems().getFirst().message()).contains("net.ipv4.conf." + setting);
    assertThat(refused).containsExactly("web");

    host.all = new Arp(0, 0);
    host.cardHas(new Arp(0, 0));
    assertThat(request(Wish.WANTED)).contains("add " + IP);
    assertThat(refused).isEmpty();
  }

  @Test
  void sysctlsThatCannotBeSetKeepTheAddressAway() {
    host.failing.add("sysctl");
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(causes()).containsExactly("address_unsafe");
  }

  @Test
  void aStandbyKnowsThatItCouldNotAddTheAddress() {
    ip = ServiceIp.of("2001:db8::100");
    assertThat(request(Wish.STANDBY)).as("IPv6 needs no sysctls").containsExactly("confirm");
    host.ipv6 = false;
    request(Wish.STANDBY);
    assertThat(causes()).containsExactly("address_failed");
    host.capable = false;
    request(Wish.STANDBY);
    assertThat(causes()).containsExactly("address_denied");
    assertThat(refused).containsExactly("web");
  }

  @Test
  void aFailedAdditionDemotesTheNodeForHalfAMinute() {
    host.failing.add("add");
    request(Wish.WANTED);
    nanos += 27 * SECOND;
    request(Wish.STANDBY);
    assertThat(refused).containsExactly("web");
    nanos += 2 * SECOND;
    request(Wish.STANDBY);
    assertThat(refused).isEmpty();
    assertThat(keeper.errors()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"read", "renew"})
  void onlyALastingErrorDemotesTheOwner(String operation) {
    request(Wish.WANTED);
    host.failing.add(operation);
    assertThat(request(Wish.WANTED)).containsExactly("confirm");
    assertThat(refused).isEmpty();
    host.lease(IP, 2);
    request(Wish.WANTED);
    assertThat(refused).containsExactly("web");
    assertThat(keeper.problems().getFirst().message()).contains("No buffer space available");
  }
}
