package dev.starling.chaos.guest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.LogEvent;
import dev.starling.chaos.observe.Asker;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bonds that carry a VLAN, on the real drivers. */
@Tag("links")
@Tag("long")
@Tag("alone")
class BondIT extends GuestCase {
  @Test
  void activeBackupKeepsItsIpsUntilBothPortsFail() {
    rack.bond("active-backup");
    serveOn("bond0");
    expectOneReplyInItsVlanOnly();
    failEachPort();
    assertThat(log(GUEST)).doesNotContain("link_no_route");

    rack.cable(0, false);
    rack.cable(1, false);
    awaitServedBy(PEER, ALL);
  }

  @Test
  void lacpKeepsItsIpsAndAFailedVlanMovesOnlyItsOwn() {
    rack.lacp();
    awaitBothPorts();
    serveOn("bond0");
    failEachPort();

    rack.onSwitch("bridge vlan del dev lag vid 10");
    awaitServedBy(PEER, TAGGED);
    awaitServedBy(GUEST, UNTAGGED);
  }

  @Test
  void aNewVlanGetsItsIpv6AddressOnlyAfterDuplicateAddressDetection() {
    rack.bond("active-backup");
    serveOn("bond0");
    guest.ip("link del vlan10");
    awaitServedBy(PEER, TAGGED);

    guest.sh("echo 5 >/proc/sys/net/ipv6/conf/default/dad_transmits");
    rack.vlan("link bond0");
    guest.sh("echo 1 >/proc/sys/net/ipv6/conf/default/dad_transmits");
    await(
        "the peer has no IP",
        () -> events(PEER, "claimed").size() == events(PEER, "released").size());
    assertThat(guest.sh("ip address show dev vlan10")).doesNotContain("tentative");
    awaitServedBy(GUEST, ALL);
  }

  @Test
  void clientsFollowABondThatChangesItsMacAddressAlsoDuringARestart() {
    rack.bond("active-backup fail_over_mac active");
    serveOn("bond0");
    failEachPort();

    stop("USR1");
    awaitServedBy(GUEST, ALL);
    rack.cable(0, false);
    awaitServedBy(PEER, ALL);
    assertThat(events(PEER, "grace-ended").getLast().fields().toString()).contains("HOST_SILENT");
  }

  @Test
  void thePortsOfBalanceAlbAreNoStrangersToTheSpeakerOrItsPeer() {
    rack.bond("balance-alb");
    serveOn("bond0");
    failEachPort();
    List<LogEvent> claims = events(PEER, "claimed");

    stop("USR1");
    awaitServedBy(GUEST, ALL);
    start("", "owner");
    awaitSteady();
    // Until the last announcement has come back.
    Patience.pause(4_000);
    assertThat(events(GUEST, "conflict-heard")).isEmpty();
    assertThat(events(PEER, "claimed")).isEqualTo(claims);
  }

  @Test
  void theIpsLeaveAVlanAwareBridgeWhoseBondHasNoPortLeft() {
    rack.bond("active-backup");
    guest.sh(
        """
        ip link add vmbr0 group 1 up type bridge vlan_filtering 1
        ip link set bond0 master vmbr0
        ip link add vm group 1 address fe:00:00:00:00:01 master vmbr0 up type dummy
        bridge vlan add dev bond0 vid 10
        bridge vlan add dev vmbr0 vid 10 self
        """);
    serveOn("vmbr0");
    expectOneReplyInItsVlanOnly();
    failEachPort();

    rack.cable(0, false);
    rack.cable(1, false);
    awaitServedBy(PEER, ALL);
  }

  @Test
  void delayAndReorderingMoveNoIpAndTotalLossDoes() {
    rack.bond("active-backup");
    serveOn("bond0");
    List<LogEvent> claims = events(PEER, "claimed");

    guest.sh("tc qdisc add dev bond0 root netem delay 40ms 10ms reorder 25% duplicate 10%");
    Patience.pause(4_000);
    awaitServedBy(GUEST, ALL);
    assertThat(events(PEER, "claimed")).isEqualTo(claims);

    guest.sh("tc qdisc del dev bond0 root; tc qdisc add dev bond0 root netem loss 100%");
    awaitServedBy(PEER, ALL);
  }

  private void expectOneReplyInItsVlanOnly() {
    for (List<String> own : List.of(UNTAGGED, TAGGED)) {
      long since = System.nanoTime();
      try (Asker asker = new Asker(clientOf(own.getFirst()), Plan.macOf(Plan.CLIENT), ALL)) {
        for (String ip : own) {
          await(
              "replies for " + ip,
              () ->
                  asker.since(since).stream()
                          .filter(each -> each.ip().equals(ip) && !each.answers().isEmpty())
                          .count()
                      >= 10);
        }
        assertThat(asker.since(since))
            .allMatch(each -> each.answers().size() <= (own.contains(each.ip()) ? 1 : 0));
      }
    }
  }
}
